// House: what a move needs of the rooms.
#include "strata/move/move_route.h"
#include "strata/serve/house.h"

namespace strata::roof {

Status House::open_move() {
  move_ = std::make_unique<MoveWorker>(
      MoveWorker::Ground{options_, objects_->store(), objects_->store_keys(), blocks_->catalog(),
                         *loops_, *store_pool_, *files_, clock_, random_, memory_,
                         [this] { return objects_->commits_under_way(); },
                         [this](bool refuse) { blocks_->instances().refuse_changes(refuse); },
                         [this] { return blocks_->instances().copy_to_store(); }});
  crew_->add(*move_, 0);
  control_handler_->mount(kMovePath, move_route(*move_, *crew_));
  return move_->open();
}

}  // namespace strata::roof
