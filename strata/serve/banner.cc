// Formats the banner's endpoints, warnings and shell-quoted examples.
#include "strata/serve/banner.h"

#include <fmt/format.h>

#include <set>

#include "common/base/escape.h"
#include "objstore/store/ceph/status_text.h"
#include "strata/base/nbd_address.h"
#include "strata/base/terminal.h"

namespace strata::app {
namespace {

std::string_view scheme(const BannerInfo& info) {
  return info.s3_tls ? "https://" : "http://";
}

// Emulator-style client settings are shown only where they work.
std::string other_clouds(const BannerInfo& info) {
  const auto url = [&](const HostPort& address) {
    return std::string(scheme(info)) + reachable(address);
  };
  const auto google = [&](std::string setting) {
    return info.google_open ? std::move(setting) : "needs a key; without: --gcs-clients local";
  };
  std::string out;
  if (info.gcs) {
    out += fmt::format("  Google       {}  ({})\n", url(*info.gcs),
                       google("STORAGE_EMULATOR_HOST=" + url(*info.gcs)));
  }
  if (info.azure && info.azure_open) {
    // The short connection string stands for exactly this address.
    const bool usual = url(*info.azure) == "http://127.0.0.1:10000";
    out += fmt::format("  Azure        {}/devstoreaccount1  ({})\n", url(*info.azure),
                       usual ? "UseDevelopmentStorage=true" : "with the development account's key");
  } else if (info.azure) {
    out += fmt::format(
        "  Azure        {}/{}  (its key is the secret key in base64; for the development "
        "account: --azure-clients local)\n",
        url(*info.azure), info.credentials.user);
  }
  if (info.gce) {
    out += fmt::format(
        "  Google disks {}  ({})\n", url(*info.gce),
        google("CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE=" + url(*info.gce) + "/compute/v1/"));
  }
  return out;
}

std::string endpoints(const BannerInfo& info) {
  std::string out;
  out += info.s3 ? fmt::format("  S3           {}{}  (region {})\n", scheme(info),
                               reachable(*info.s3), info.any_region ? "any" : info.region)
                 : "  S3           off\n";
  if (info.website) {
    out +=
        fmt::format("  Websites     http://{}/  (a bucket by the Host header: BUCKET.localhost)\n",
                    reachable(*info.website));
  }
  out += other_clouds(info);
  const bool tls = info.nbd_tls == nbd::TlsMode::kRequired;
  out += info.nbd ? fmt::format("  NBD          {}://{}/NAME\n", tls ? "nbds" : "nbd",
                                reachable(*info.nbd))
                  : "  NBD          TCP off\n";
  if (info.nbd_socket) {
    out += lines("               {}\n", nbd_unix_uri("NAME", *info.nbd_socket));
  }
  if (info.console) {
    out +=
        fmt::format("  Console      {}{}/  (in a browser)\n", scheme(info), reachable(*info.admin));
  }
  out += info.admin ? fmt::format("  Admin        http://{0}/health/ready  http://{0}/metrics\n",
                                  reachable(*info.admin))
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
std::string shared_disk_lines(const store::StoreStatus& store) {
  std::set<uint64_t> filesystems;
  for (const store::DriveStatus& drive : store.drives) {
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

std::string drive_lines(const BannerInfo& info) {
  std::string out =
      fmt::format("  I/O          {} ({})\n", ring::engine_name(info.io.engine), info.io.reason);
  out += lines("  Data         {}\n", info.data);
  if (!info.testing.empty()) out += fmt::format("  Testing      {}\n", info.testing);
  for (const std::string& warning : info.warnings) out += lines("  Warning      {}\n", warning);
  if (info.store.cluster)
    return out + "  Objects      in " + ceph_store::summary_text(info.store) + "\n";
  out += fmt::format("  Drives       {} of {} in service, {} {} of each object\n",
                     info.store.drives_in_service(), info.store.members(), info.store.replicas,
                     info.store.replicas == 1 ? "copy" : "copies");
  for (const store::DriveStatus& drive : info.store.drives) {
    out += lines("               {}  {}", drive.path, drive.state);
    out += drive.capacity_bytes == 0
               ? "\n"
               : fmt::format(", {} free\n", format_size(drive.available_bytes));
  }
  out += shared_disk_lines(info.store);
  out += fmt::format("  Durability   {}\n", durability_description(info.store, info.temporary));
  for (const std::string& missing : info.durability_warnings) {
    out += fmt::format("  Warning      {}\n", missing);
  }
  return out;
}

std::string paste_lines(const BannerInfo& info) {
  std::string out = "\nTry:\n";
  const std::string program = shell_word(info.program);
  const bool default_folder = info.data == "./strata-data" || info.data == "strata-data";
  const std::string data = default_folder ? "" : " --data " + shell_word(info.data);
  if (info.s3) {
    const std::string secret =
        info.credentials.built_in ? info.credentials.password : "YOUR_SECRET";
    out += fmt::format(
        "  AWS_ACCESS_KEY_ID={} AWS_SECRET_ACCESS_KEY={} aws --region {} --endpoint-url {}{} "
        "s3 mb s3://demo\n",
        shell_word(info.credentials.user), secret, info.region, scheme(info), reachable(*info.s3));
  }
  const std::string volume = info.volumes.empty() ? "demo" : info.volumes.front();
  const std::string create =
      info.volumes.empty() ? fmt::format("{} volume create demo 1G{} && ", program, data) : "";
  // With TLS required an address is not enough: the client also needs certificates or keys.
  if (info.nbd && info.nbd_tls != nbd::TlsMode::kRequired) {
    out += fmt::format("  {}nbdinfo nbd://{}/{}\n", create, reachable(*info.nbd), volume);
  } else if (info.nbd_socket) {
    out +=
        fmt::format("  {}nbdinfo {}\n", create, shell_word(nbd_unix_uri(volume, *info.nbd_socket)));
  }
  if (info.can_compare) out += fmt::format("  {} compare --quick\n", program);
  return out;
}

}  // namespace

std::string reachable(const HostPort& address) {
  if (address.host == "0.0.0.0") return HostPort{"127.0.0.1", address.port}.to_string();
  if (address.host == "::") return HostPort{"::1", address.port}.to_string();
  return address.to_string();
}

std::string banner(const BannerInfo& info) {
  return fmt::format("strata {} is ready after {} ms\n", info.version, info.ready_ms) +
         endpoints(info) + credentials_line(info.credentials) + drive_lines(info) +
         paste_lines(info) + "\nStop it with Ctrl-C.\n";
}

std::string_view durability_description(const store::StoreStatus& store, bool temporary) noexcept {
  if (temporary) return "none: nothing is flushed, and all data is removed when the server ends";
  if (store.cluster) return "strict: a success is flushed to the drives of the Ceph cluster";
  return store.relaxed ? "relaxed: a success is in the logs of the drives, and flushed within 1 s; "
                         "a power cut may take what is not flushed yet"
                       : "strict: a success is flushed to the drives";
}

}  // namespace strata::app
