// Sessions: who is signed in to the console, and what their requests are signed with.
//
// The board has neither a token nor anything that can be read without it. Thread rule: any loop.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "common/base/random.h"
#include "common/sigv4/client.h"
#include "objstore/sessions/board.h"

namespace strata::sessions {

struct SignedIn {
  sigv4::Keys keys;  // secret: never leaves the server
  std::string arn;
  std::string account;
  std::string user;  // a user's name, or "root" for an account itself
  [[nodiscard]] bool is_root() const noexcept { return arn.ends_with(":root"); }
};

class Sessions {
 public:
  // Further ones end the session that was unused for longest.
  static constexpr size_t kSessionsMax = 256;
  static constexpr std::chrono::minutes kIdleMax{60};

  // Board and random outlive this; random is safe from any thread and fit for secrets.
  // A session holds only where `secret` is the same as where it began.
  Sessions(Board& board, RandomSource& random, std::string secret)
      : board_(board), random_(random), secret_(std::move(secret)) {}

  // The token that the browser keeps in its cookie.
  [[nodiscard]] async::Task<Result<std::string>> open(SignedIn who);
  // Null for a token that is unknown or was unused for too long. in_use: whether somebody works,
  // or only an open page asks for news, which keeps no session alive.
  [[nodiscard]] async::Task<Result<std::shared_ptr<const SignedIn>>> find(std::string token,
                                                                          bool in_use);
  [[nodiscard]] async::Task<Status> close(std::string token);

 private:
  // 32 bytes that say nothing of the token, nor of those for another purpose.
  [[nodiscard]] std::string derive(std::string_view token, std::string_view purpose) const;
  [[nodiscard]] std::string name_of(std::string_view token) const;

  Board& board_;
  RandomSource& random_;
  const std::string secret_;
};

}  // namespace strata::sessions
