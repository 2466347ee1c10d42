// Formats the banner's endpoints, warnings and shell-quoted examples.
#include "strata/serve/banner.h"

#include <fmt/format.h>

#include <set>

#include "common/base/description.h"
#include "objstore/cluster/status_words.h"
#include "strata/base/nbd_address.h"
#include "strata/base/terminal.h"
#include "strata/control/server_status.h"

namespace strata::roof {
namespace {

// An address that a client on this machine can use: "every address" is reached over loopback.
std::string reachable(const HostPort& address) {
  if (address.host == "0.0.0.0") return HostPort{"127.0.0.1", address.port}.to_string();
  if (address.host == "::") return HostPort{"::1", address.port}.to_string();
  return address.to_string();
}

std::string_view scheme(const BannerFacts& facts) {
  return facts.s3_tls ? "https://" : "http://";
}

// Quotes text for a shell: in single quotes if needed, or in bash's $'...' if it is unprintable.
std::string shell_word(const std::string& text) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:@%+=,";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string::npos) return text;
  if (shown(text) != text) {
    std::string escaped = printable(text);
    for (size_t at = 0; (at = escaped.find('\'', at)) != std::string::npos; at += 2) {
      escaped.insert(at, 1, '\\');
    }
    return "$'" + escaped + "'";
  }
  std::string out = "'";
  for (const char c : text) {
    if (c == '\'') {
      out += "'\\''";
    } else {
      out.push_back(c);
    }
  }
  return out + "'";
}

// Emulator-style client settings are shown only where they work.
std::string other_clouds(const BannerFacts& facts) {
  const auto url = [&](const HostPort& address) {
    return std::string(scheme(facts)) + reachable(address);
  };
  const auto google = [&](std::string setting) {
    return facts.google_open ? std::move(setting) : "needs a key; without: --gcs-clients local";
  };
  std::string out;
  if (facts.gcs) {
    out += fmt::format("  Google       {}  ({})\n", url(*facts.gcs),
                       google("STORAGE_EMULATOR_HOST=" + url(*facts.gcs)));
  }
  if (facts.azure && facts.azure_open) {
    // The short connection string stands for exactly this address.
    const bool usual = url(*facts.azure) == "http://127.0.0.1:10000";
    out += fmt::format("  Azure        {}/devstoreaccount1  ({})\n", url(*facts.azure),
                       usual ? "UseDevelopmentStorage=true" : "with the development account's key");
  } else if (facts.azure) {
    out += fmt::format(
        "  Azure        {}/{}  (its key is the secret key in base64; for the development "
        "account: --azure-clients local)\n",
        url(*facts.azure), facts.credentials.user);
  }
  if (facts.gce) {
    out += fmt::format(
        "  Google disks {}  ({})\n", url(*facts.gce),
        google("CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE=" + url(*facts.gce) + "/compute/v1/"));
  }
  return out;
}

std::string endpoints(const BannerFacts& facts) {
  std::string out;
  out += facts.s3 ? fmt::format("  S3           {}{}  (region {})\n", scheme(facts),
                                reachable(*facts.s3), facts.any_region ? "any" : facts.region)
                  : "  S3           off\n";
  if (facts.website) {
    out +=
        fmt::format("  Websites     http://{}/  (a bucket by the Host header: BUCKET.localhost)\n",
                    reachable(*facts.website));
  }
  out += other_clouds(facts);
  const bool tls = facts.nbd_tls == nbd::TlsMode::kRequired;
  out += facts.nbd ? fmt::format("  NBD          {}://{}/NAME\n", tls ? "nbds" : "nbd",
                                 reachable(*facts.nbd))
                   : "  NBD          TCP off\n";
  if (facts.nbd_socket) {
    out += lines("               {}\n", nbd_unix_uri("NAME", *facts.nbd_socket));
  }
  if (facts.console) {
    out += fmt::format("  Console      {}{}/  (in a browser)\n", scheme(facts),
                       reachable(*facts.admin));
  }
  out += facts.admin ? fmt::format("  Admin        http://{0}/health/ready  http://{0}/metrics\n",
                                   reachable(*facts.admin))
                     : "  Admin        off\n";
  return out;
}

std::string credentials_line(const Credentials& credentials) {
  if (credentials.built_in) {
    return fmt::format(
        "  Credentials  {} / {}  (development pair: fine on loopback only;\n"
        "               set STRATA_ROOT_USER and STRATA_ROOT_PASSWORD for your own)\n",
        credentials.user, credentials.password);
  }
  return fmt::format("  Credentials  {} with the secret key you set ({})\n", credentials.user,
                     credentials.source);
}

// Empty when each copy of an object has a filesystem of its own.
std::string shared_disk_lines(const replica::StoreStatus& store) {
  std::set<uint64_t> filesystems;
  for (const replica::DriveStatus& drive : store.drives) {
    if (drive.in_service) filesystems.insert(drive.filesystem);
  }
  if (store.replicas == 1 || store.drives_in_service() < store.replicas ||
      filesystems.size() >= store.replicas) {
    return {};
  }
  if (filesystems.size() > 1) {
    return "               Some drives share a disk, whose loss can take several copies at once.\n";
  }
  return fmt::format(
      "               They share one disk: an object takes {} times its size there, and the loss "
      "of\n"
      "               the disk takes every copy. An empty data folder can start with --replicas "
      "1.\n",
      store.replicas);
}

std::string drive_lines(const BannerFacts& facts) {
  std::string out = fmt::format("  I/O          {}\n", engine_words(facts.io));
  out += lines("  Data         {}\n", facts.data);
  if (!facts.testing.empty()) out += fmt::format("  Testing      {}\n", facts.testing);
  for (const std::string& warning : facts.warnings) out += lines("  Warning      {}\n", warning);
  if (facts.store.cluster)
    return out + "  Objects      in " + cluster::summary_words(facts.store) + "\n";
  out += fmt::format("  Drives       {} of {} in service, {} {} of each object\n",
                     facts.store.drives_in_service(), facts.store.members(), facts.store.replicas,
                     facts.store.replicas == 1 ? "copy" : "copies");
  for (const replica::DriveStatus& drive : facts.store.drives) {
    out += lines("               {}  {}", drive.path, drive.state);
    out += drive.capacity_bytes == 0
               ? "\n"
               : fmt::format(", {} free\n", format_size(drive.available_bytes));
  }
  out += shared_disk_lines(facts.store);
  out += fmt::format("  Durability   {}\n", durability_words(facts.store));
  for (const std::string& missing : facts.missing_promises) {
    out += fmt::format("  Warning      {}\n", missing);
  }
  return out;
}

std::string paste_lines(const BannerFacts& facts) {
  std::string out = "\nTry:\n";
  const std::string program = shell_word(facts.program);
  const bool default_folder = facts.data == "./strata-data" || facts.data == "strata-data";
  const std::string data = default_folder ? "" : " --data " + shell_word(facts.data);
  if (facts.s3) {
    const std::string secret =
        facts.credentials.built_in ? facts.credentials.password : "YOUR_SECRET";
    out += fmt::format(
        "  AWS_ACCESS_KEY_ID={} AWS_SECRET_ACCESS_KEY={} aws --region {} --endpoint-url {}{} "
        "s3 mb s3://demo\n",
        shell_word(facts.credentials.user), secret, facts.region, scheme(facts),
        reachable(*facts.s3));
  }
  const std::string volume = facts.volumes.empty() ? "demo" : facts.volumes.front();
  const std::string create =
      facts.volumes.empty() ? fmt::format("{} volume create demo 1G{} && ", program, data) : "";
  // With TLS required the client needs more than an address: what it has to trust or to show.
  if (facts.nbd && facts.nbd_tls != nbd::TlsMode::kRequired) {
    out += fmt::format("  {}nbdinfo nbd://{}/{}\n", create, reachable(*facts.nbd), volume);
  } else if (facts.nbd_socket) {
    out += fmt::format("  {}nbdinfo {}\n", create,
                       shell_word(nbd_unix_uri(volume, *facts.nbd_socket)));
  }
  if (facts.can_compare) out += fmt::format("  {} compare --quick\n", program);
  return out;
}

}  // namespace

std::string banner(const BannerFacts& facts) {
  return fmt::format("strata {} is ready after {} ms\n", facts.version, facts.ready_ms) +
         endpoints(facts) + credentials_line(facts.credentials) + drive_lines(facts) +
         paste_lines(facts) + "\nStop it with Ctrl-C.\n";
}

}  // namespace strata::roof
