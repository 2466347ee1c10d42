// House: what a move needs of the rooms.
#include "strata/move/move_route.h"
#include "strata/serve/house.h"

namespace strata::roof {

Status House::open_move() {
  volume::Catalog& catalog = blocks_->catalog();
  exports::Instances& instances = blocks_->instances();
  const MoveGround ground{options_,
                          objects_->store(),
                          objects_->store_keys(),
                          catalog,
                          *loops_,
                          *store_pool_,
                          *files_,
                          clock_,
                          random_,
                          memory_};
  move_ = std::make_unique<transfer::MoveWorker>(transfer::MoveWorker::Ground{
      .store = ground.store,
      .loops = *loops_,
      .pool = *store_pool_,
      .clock = clock_,
      .commits_under_way = [this] { return objects_->commits_under_way(); },
      .open = std::bind_front(open_move_target, ground),
      .reopen = std::bind_front(reopen_move_target, ground),
      .check_can_move =
          [this, &catalog](const std::string& to) {
            return transfer::check_volumes_can_move(catalog, volumes_staying(to, options_));
          },
      .refuse_changes =
          [ground, &instances](bool refuse) {
            ground.catalog.refuse_changes(refuse);
            ground.keys.refuse_changes(refuse);
            instances.refuse_changes(refuse);
          },
      .settle = [&catalog](Deadline end) { return transfer::settle_volumes(catalog, end); },
      .clean_up = [&catalog] { return catalog.end_move(); },
      .pack =
          [&instances] {
            instances.refuse_changes(true);
            return instances.copy_to_store();
          },
      .unpack = [&instances] { instances.refuse_changes(false); }});
  crew_->add(*move_, 0);
  control_handler_->mount(kMovePath, move_route(*move_, ground, *crew_));
  return move_->open();
}

}  // namespace strata::roof
