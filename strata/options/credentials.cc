// Reads the root keys from options and variables, and refuses weak ones on public listeners.
#include "strata/options/credentials.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "common/base/user_input.h"
#include "common/runtime/io/posix_file_system.h"
#include "common/runtime/io/text_file.h"
#include "strata/options/normalize.h"

namespace strata::app {
namespace {

struct PairNames {
  const char* user;
  const char* password;
  std::string_view source;
  bool halves_count;  // false: half a pair is ignored, as clients set these too
};
constexpr std::array<PairNames, 3> kForeignPairs = {{
    {"MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD", "MINIO_ROOT_*", true},
    {"MINIO_ACCESS_KEY", "MINIO_SECRET_KEY", "MINIO_*_KEY", false},
    {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_*", true},
}};

constexpr std::string_view kMinioBuiltIn = "minioadmin";  // user and password
constexpr std::string_view kLocalStackBuiltIn = "test";   // the same

Error half_pair(std::string_view there, std::string_view missing) {
  return Error(Code::kInvalidArgument,
               fmt::format("{} is set but {} is not: set both, or neither", there, missing));
}

// Validates a key pair by the same rules, whichever variables it came from.
Status check_pair(std::string_view user_name, const std::string& user,
                  std::string_view password_name, const std::string& password) {
  ServeOptions scratch;
  for (const OptionSpec& spec : option_table()) {
    const bool is_user = spec.name == "root-user";
    if (!is_user && spec.name != "root-password") continue;
    const std::array<std::string, 1> values = {is_user ? user : password};
    if (const Status fit = spec.apply(scratch, values); !fit.ok()) {
      return fit.error().with_context(is_user ? user_name : password_name);
    }
  }
  return {};
}

// Weak keys are allowed on loopback only, unless the owner says otherwise.
bool weak_ones_will_do(const ServeOptions& options) {
  return options.weak_credentials_anywhere || options.only_loopback();
}

Status check_length(const ServeOptions& options, std::string_view user_name,
                    const std::string& user, std::string_view password_name,
                    const std::string& password) {
  if (weak_ones_will_do(options)) return {};
  if (user.size() < kUserBytesMin) {
    return Error(Code::kPermissionDenied,
                 fmt::format("{}: an access key has at least {} characters where a listener can be "
                             "reached from other machines",
                             user_name, kUserBytesMin));
  }
  if (password.size() >= kPasswordBytesMin) return {};
  return Error(Code::kPermissionDenied,
               fmt::format("{}: a secret key has at least {} characters where a listener can be "
                           "reached from other machines: choose a longer one, or listen on "
                           "127.0.0.1 only",
                           password_name, kPasswordBytesMin));
}

Credentials built_in_pair(Like like) {
  const KeyPair own{std::string(kDevelopmentUser), std::string(kDevelopmentPassword)};
  const KeyPair minio{std::string(kMinioBuiltIn), std::string(kMinioBuiltIn)};
  const KeyPair localstack{std::string(kLocalStackBuiltIn), std::string(kLocalStackBuiltIn)};
  const auto first = [](const KeyPair& pair, std::vector<KeyPair> others) {
    return Credentials{pair.user, pair.password, true, "built-in development pair",
                       std::move(others)};
  };
  switch (like) {
    case Like::kMinio:
      return first(minio, {own});
    case Like::kLocalStack:
    case Like::kMoto:
      return first(localstack, {own, minio});
    case Like::kAws:
      return first(own, {});
    case Like::kStrata:
      break;
  }
  return first(own, {minio});
}

}  // namespace

bool Credentials::well_known() const {
  const auto is_known = [](const std::string& secret) {
    return secret.size() < kPasswordBytesMin || secret == kMinioBuiltIn ||
           secret == kDevelopmentPassword;
  };
  return built_in || is_known(password) ||
         std::ranges::any_of(others, is_known, &KeyPair::password);
}

bool any_key_is_owner(const ServeOptions& options, const Credentials& credentials) {
  const LikeTraits traits = traits_of(options.like);
  return traits.any_key && credentials.built_in &&
         (traits.keeps_any_key || !options.behind_proxy());
}

bool Credentials::trusts(LocalClients clients) const {
  if (clients != LocalClients::kAuto) return clients == LocalClients::kLocal;
  return built_in || (user == kDevelopmentUser && password == kDevelopmentPassword) ||
         (user == kMinioBuiltIn && password == kMinioBuiltIn);
}

bool is_built_in_pair(Like like, const KeyPair& pair) {
  const Credentials built_in = built_in_pair(like);
  const auto is_same = [&pair](const KeyPair& other) {
    return other.user == pair.user && other.password == pair.password;
  };
  return is_same({built_in.user, built_in.password}) ||
         std::ranges::any_of(built_in.others, is_same);
}

Result<std::string> secret_variable(const std::string& name) {
  const char* const path = std::getenv((name + "_FILE").c_str());
  if (path != nullptr && *path != '\0') {
    io::PosixFileSystem files;
    Result<std::string> secret = io::read_secret_file(files, normalize_path(path));
    if (secret.ok()) return secret;
    // Not kNotFound: nothing that a request named is missing.
    return Error(Code::kInvalidArgument, fmt::format("{}_FILE: {}", name, secret.error().message));
  }
  const char* const value = std::getenv(name.c_str());
  return std::string(trim_lines(value == nullptr ? "" : value));
}

Result<Credentials> choose_credentials(
    const ServeOptions& options, const std::function<const char*(const char*)>& get_variable) {
  if (!options.root_user.empty() || !options.root_password.empty()) {
    if (options.root_user.empty()) return half_pair("the root password", "STRATA_ROOT_USER");
    if (options.root_password.empty()) return half_pair("the root user", "STRATA_ROOT_PASSWORD");
    TRY(check_length(options, "STRATA_ROOT_USER", options.root_user, "STRATA_ROOT_PASSWORD",
                     options.root_password));
    return Credentials{options.root_user, options.root_password, false, "STRATA_ROOT_*"};
  }
  for (const PairNames& names : kForeignPairs) {
    if (traits_of(options.like).keeps_any_key) break;
    const auto text = [&](const char* name) {
      const char* value = get_variable(name);
      return std::string(value == nullptr ? "" : value);
    };
    const std::string user = text(names.user);
    const std::string password = text(names.password);
    if (user.empty() && password.empty()) continue;
    if (user.empty() || password.empty()) {
      if (!names.halves_count) continue;
      return user.empty() ? half_pair(names.password, names.user)
                          : half_pair(names.user, names.password);
    }
    TRY(check_pair(names.user, user, names.password, password));
    TRY(check_length(options, names.user, user, names.password, password));
    return Credentials{user, password, false, names.source};
  }
  if (!weak_ones_will_do(options) && options.behind_proxy()) {
    return Error(Code::kPermissionDenied,
                 "with --public-url or --trusted-proxy other machines reach this server, so the "
                 "built-in development credentials are refused: set STRATA_ROOT_USER and "
                 "STRATA_ROOT_PASSWORD, or accept them with --weak-credentials anywhere");
  }
  if (!weak_ones_will_do(options)) {
    return Error(
        Code::kPermissionDenied,
        "a listener can be reached from other machines, so the built-in development "
        "credentials are refused: set STRATA_ROOT_USER and STRATA_ROOT_PASSWORD (for "
        "example to the output of: openssl rand -hex 20), or listen on 127.0.0.1 only. In a "
        "container whose ports only this machine reaches, STRATA_WEAK_CREDENTIALS=anywhere "
        "accepts them");
  }
  return built_in_pair(options.like);
}

std::vector<std::string> web_origins(const ServeOptions& options, const Credentials& credentials) {
  if (options.cors_given) return options.cors_origins;
  if (!credentials.well_known()) return {"*"};
  std::vector<std::string> origins;
  for (const char* scheme : {"http://", "https://"}) {
    for (const char* host : {"localhost", "127.0.0.1", "[::1]"}) {
      origins.push_back(std::string(scheme) + host);
      origins.push_back(std::string(scheme) + host + ":*");
    }
  }
  return origins;
}

}  // namespace strata::app
