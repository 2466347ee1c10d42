// House: the admin port, with the console.
#include "blockdev/exports/volume_file.h"
#include "objstore/s3/s3_dialect.h"
#include "strata/base/version.h"
#include "strata/control/administrators.h"
#include "strata/serve/house.h"

namespace strata::roof {
namespace {

// All that decides who is let in as the owner.
std::string owner_secrets(const Credentials& credentials, bool any_key) {
  std::string all = (any_key ? "*" : "=") + credentials.user + '\0' + credentials.password;
  for (const KeyPair& pair : credentials.others) all += '\0' + pair.user + '\0' + pair.password;
  return all;
}

}  // namespace

Status House::open_admin(const AccessGround& access) {
  Listeners::Row row{"admin", options_.admin, admin_handler_.get(), false, web_limits()};
  if (options_.console != ConsoleUse::kOff) {
    ConsoleFacts facts;
    facts.version = kVersion;
    facts.region = options_.region;
    facts.s3 = web_->address("s3");
    facts.s3_public_url = options_.public_url("s3");
    facts.s3_tls = facts.tls = certificate_ != nullptr;
    facts.insecure = options_.console == ConsoleUse::kInsecure;
    // Where an unknown key signs for the owner it administers for the owner.
    const bool any_key = any_key_is_owner(options_, credentials_);
    auto administers = [this, access, any_key](const std::string& key, const auto& head) {
      const bool for_owner = any_key && access.directory.find(key) == nullptr;
      return may_administer(access, for_owner ? credentials_.user : key, head);
    };
    comparison_ =
        std::make_unique<Comparison>(*files_, clock_, io::join_path(options_.data, "compare"));
    images_ = std::make_unique<ImageJobs>(*files_, options_.data);
    console_ = std::make_unique<ConsoleHandler>(
        ConsoleGround{*admin_handler_, objects_->s3(), *control_handler_, journal_, clock_, random_,
                      *pool_, *comparison_, *images_, *files_, options_.data,
                      std::move(administers),
                      [this](const std::string& volume) {
                        return exports::open_volume_file(blocks_->catalog(), volume);
                      },
                      *loops_, sessions::board_for(objects_->store(), clock_),
                      owner_secrets(credentials_, any_key)},
        std::move(facts));
    row.dialect = console_.get();
    row.more.admit = objects_->admission();
    if (certificate_) row.more.tls = &certificate_->current();
  }
  // Health and metrics stay as they are for those who ask in the clear.
  row.more.clear_too = true;
  // Who looks after the server comes in small numbers, and gets in where its users have to wait.
  row.limits.connections_max = kOperatorConnectionsMax;
  return web_->open(std::move(row));
}

}  // namespace strata::roof
