// Follows the references of an image layer by layer, checks each file, and writes QEMU's options.
#include "blockdev/export/host/image_chain.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <cerrno>
#include <filesystem>

#include "blockdev/device/image/completeness.h"
#include "blockdev/device/image/qcow2.h"
#include "blockdev/device/image/vhd.h"
#include "blockdev/device/image/vhd_layout.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/overlay.h"
#include "common/base/strings.h"

namespace strata::host {

using image::Type;

struct ImageChain::Layer {
  NamedImage image;
  Type type = Type::kRaw;
  image::References references;
  ChainUse use = {};

  [[nodiscard]] bool written() const noexcept { return static_cast<bool>(use.open_written); }
};

namespace {

// The path has only digits and slashes beside "proc" and "fd", so it needs no escaping.
std::string file_options(const LocalImage& file, const ChainUse& use) {
  return fmt::format(R"({{"driver":"{}","filename":"{}"{}{}{}}})",
                     file.is_block_device() ? "host_device" : "file", file.path(),
                     file.accepts_writers() || use.serves ? R"(,"locking":"off")" : "",
                     use.open_written ? "" : R"(,"read-only":true)", use.io_options);
}

bool takes_backing(Type type) {
  return is_one_of(type,
                   std::initializer_list<Type>{Type::kQcow2, Type::kQcow, Type::kQed, Type::kVmdk});
}

// Closes the options of a layer. With null, QEMU does not open the backing file in the header.
std::string with_backing(std::string_view layer, Type type, std::string_view backing = "null") {
  if (!takes_backing(type)) return fmt::format("{{{}}}", layer);
  return fmt::format(R"({{{},"backing":{}}})", layer, backing);
}

// Has qemu-img compare the tables of one layer with each other.
Status check_tables_with_qemu(std::string_view layer, Type type) {
  constexpr int kCorruptions = 2;
  constexpr int kOnlyLeaks = 3;  // clusters that nothing uses, as a crash leaves them
  TRY_ASSIGN(
      const CommandOutput done,
      run_command({"qemu-img", "check", "-q", "json:" + with_backing(layer, type)}, kCopyTime));
  if (done.status == 0 || done.status == kOnlyLeaks) return {};
  std::string_view errors = done.errors;
  if (done.status != kCorruptions && errors.starts_with("qemu-img: Could not open")) {
    return Error(Code::kIo, std::string(take_until(errors, '\n')));
  }
  return Error(Code::kCorrupt,
               fmt::format("the {} image is damaged: `qemu-img check` finds errors in it",
                           image::type_title(type)));
}

// A split VMDK of 2 TiB has more files than the usual soft limit allows.
void raise_open_files_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = std::max(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, 4 * kChainFilesMax));
  (void)setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace

Result<ImageChain> ImageChain::open(const NamedImage& top, Type type,
                                    const OpenReference& open_reference, const std::string& folder,
                                    const ChainUse& use) {
  raise_open_files_limit();
  ImageChain out;
  out.raw_ = type == Type::kRaw;
  out.files_.push_back(top);
  std::vector<Layer> layers = {{top, type, {}, use}};
  if (use.open_written) out.written_.insert(top.file.get());
  TRY_ASSIGN(layers.back().references, image::read_references(*top.file, type));
  while (!layers.back().references.backing.empty()) {
    if (layers.size() == kChainLayersMax) {
      return Error(Code::kTooLarge,
                   fmt::format("its chain of backing files has a loop, or more than {} images",
                               kChainLayersMax));
    }
    TRY_ASSIGN(Layer next, out.backing_of(layers.back(), open_reference));
    layers.push_back(std::move(next));
  }
  out.options_ = "null";
  for (size_t i = layers.size(); i-- > 0;) {
    const Result<std::string> layer = out.describe(layers[i], open_reference, folder);
    if (!layer.ok()) {
      const Error error = out.with_file_names(layer.error());
      return i == 0 ? error : error.with_context("its backing file " + layers[i].image.name);
    }
    out.images_.emplace_back(layers[i].image.file, layers[i].type);
    out.options_ = with_backing(*layer, layers[i].type, out.options_);
  }
  return out;
}

Result<NamedImage> ImageChain::follow(const NamedImage& from, std::string_view role,
                                      const std::string& name,
                                      const OpenReference& open_reference) {
  const std::string path = (std::filesystem::path(from.name).parent_path() / name).string();
  Result<std::shared_ptr<LocalImage>> file =
      Error(Code::kUnsupported,
            "that names a protocol, and only files are read; if you trust it, "
            "flatten the image first with `qemu-img convert`");
  if (files_.size() == kChainFilesMax) {
    file = Error(Code::kTooLarge, fmt::format("an image has at most {} files", kChainFilesMax));
  } else if (!image::names_protocol(name)) {
    file = open_reference(path);
  }
  if (!file.ok()) {
    return file.error().with_context(
        fmt::format("it needs other files, such as the {} '{}'", role, name));
  }
  return files_.emplace_back(NamedImage{*file, path});
}

Result<ImageChain::Layer> ImageChain::backing_of(const Layer& layer,
                                                 const OpenReference& open_reference) {
  const image::References& named = layer.references;
  Layer out;
  out.use = {.checks = layer.use.checks, .serves = layer.use.serves};
  TRY_ASSIGN(out.image, follow(layer.image, "backing file", named.backing, open_reference));
  const std::string context = "its backing file " + out.image.name;
  const Result<Type> type = named.backing_type
                                ? Result<Type>(*named.backing_type)
                                : image::detect_type(*out.image.file, out.image.name);
  auto references = type.ok() ? image::read_references(*out.image.file, *type) : type.error();
  if (!references.ok()) return references.error().with_context(context);
  out.type = *type;
  out.references = std::move(*references);
  // A guest can write a qcow2 header to its raw disk, and name any file in it. QED records only
  // that a backing file is raw.
  if (!named.backing_type && layer.type != Type::kQed && out.references.any()) {
    return Error(
        Code::kUnsupported,
        fmt::format("{0} names further files, and {1} does not record its format; if it is "
                    "no raw disk, record that: qemu-img rebase -u -b {2} -F {3} {1}",
                    context, layer.image.name, named.backing, image::qemu_driver(out.type)));
  }
  if (named.vmdk && named.vmdk->parent_id != out.references.vmdk->id) {
    return Error(Code::kCorrupt, fmt::format("{} has changed since {} was made from it", context,
                                             layer.image.name));
  }
  return out;
}

// QEMU takes extents only by the names in a descriptor, so it gets one that names the open files.
Result<std::string> ImageChain::describe_extents(const Layer& layer,
                                                 const OpenReference& open_reference) {
  image::VmdkDescriptor descriptor = *layer.references.vmdk;
  descriptor.parent.clear();
  std::string unlocked;
  uint64_t offset = 0;
  for (size_t index = 0; image::VmdkExtent & extent : descriptor.extents) {
    TRY_ASSIGN(const NamedImage part, follow(layer.image, "extent", extent.file, open_reference));
    if (layer.written()) written_.insert(part.file.get());
    extents_.push_back({part.file, extent, offset, layer.written()});
    offset += extent.sectors * image::kSectorBytes;
    if (layer.use.checks == ChainUse::Checks::kNames) continue;
    if (layer.written()) unlocked += fmt::format(R"(,"extents.{}.locking":"off")", index++);
    const Status whole = image::check_vmdk_extent(*part.file, extent);
    if (!whole.ok()) return whole.error().with_context("its extent " + part.name);
    extent.file = part.file->path();
  }
  const std::string text = image::write_vmdk_descriptor(descriptor);
  UniqueFd file(memfd_create("descriptor", MFD_CLOEXEC));
  if (!file.valid() || write(file.get(), text.data(), text.size()) != std::ssize(text)) {
    return errno_error(errno, "making a descriptor for QEMU");
  }
  TRY_ASSIGN(auto written, LocalImage::of(std::move(file), "descriptor"));
  return file_options(*descriptors_.emplace_back(std::move(written)), layer.use) + unlocked;
}

// The members of a layer's options, with what serving needs beyond a copy.
Result<std::string> ImageChain::describe_served(const Layer& layer, std::string children,
                                                const std::string& folder) {
  LocalImage& file = *layer.image.file;
  if (layer.type == Type::kQcow2) {
    // Enough for 1 TiB in the usual clusters. QEMU takes the memory only as it reads tables.
    children += fmt::format(R"(,"l2-cache-size":{})", 128 * kMiB);
  } else if (layer.type == Type::kVhd) {
    namespace vhd = image::vhd;
    TRY_ASSIGN(const auto disk, image::open_vhd(file));
    TRY_ASSIGN(const ByteVector footer,
               image::read_up_to(file, file.size_bytes() - vhd::kFooterBytes, vhd::kFooterBytes));
    // QEMU would take a footer that a guest writes to the first sector for the image's own.
    if (as_text(footer).starts_with(vhd::kFooterCookie) &&
        load_big<uint32_t>(&footer[vhd::kTypeAt]) == vhd::kFixed) {
      return fmt::format(R"("driver":"raw","size":{},"file":{})", disk->disk_bytes(), children);
    }
    // For some makers QEMU would go by cylinders, heads and sectors, and cut off the disk's end.
    children += R"(,"force_size_calc":"current_size")";
  } else if (layer.type == Type::kVhdx && !layer.written()) {
    TRY_ASSIGN(const bool has_log, has_vhdx_log(file));
    if (has_log) {
      TRY_ASSIGN(auto overlay, create_overlay(folder, file.size_bytes()));
      children = overlay_options(*overlays_.emplace_back(std::move(overlay)), children);
      TRY(run_or_fail({"qemu-img", "check", "-q", "-r", "all",
                       fmt::format(R"(json:{{"driver":"vhdx","file":{}}})", children)}));
    }
  }
  return fmt::format(R"("driver":"{}","file":{})", image::qemu_driver(layer.type), children);
}

// The members of one layer's options, without its backing layer.
Result<std::string> ImageChain::describe(const Layer& layer, const OpenReference& open_reference,
                                         const std::string& folder) {
  LocalImage& file = *layer.image.file;
  const image::References& named = layer.references;
  const OpenReference& open_part = layer.written() ? layer.use.open_written : open_reference;
  const bool checks = layer.use.checks != ChainUse::Checks::kNames;
  std::string children = file_options(file, layer.use);
  std::shared_ptr<LocalImage> data;
  if (named.vmdk && !named.vmdk->extents.empty()) {
    TRY_ASSIGN(children, describe_extents(layer, open_part));
  } else if (named.vmdk) {
    const image::VmdkExtent whole{image::VmdkExtent::Kind::kSparse, 0, {}, 0};
    extents_.push_back({layer.image.file, whole, 0, layer.written()});
    if (checks) TRY(image::check_vmdk_extent(file, whole));
  } else if (!named.data_file.empty()) {
    TRY_ASSIGN(const NamedImage opened,
               follow(layer.image, "data file", named.data_file, open_part));
    data = opened.file;
    children += R"(,"data-file":)" + file_options(*data, layer.use);
    if (layer.written()) written_.insert(data.get());
  }
  if (!checks) return std::string();
  TRY(image::check_complete(file, layer.type));
  bool has_tables =
      is_one_of(layer.type, std::initializer_list<Type>{Type::kQed, Type::kVdi, Type::kParallels});
  if (layer.type == Type::kQcow2) {
    TRY(image::check_qcow2_complete(file, data.get()));
    TRY_ASSIGN(const bool dirty, image::is_qcow2_dirty(file));
    has_tables = !dirty;
  }
  has_tables = has_tables && layer.use.checks == ChainUse::Checks::kTables;
  if (has_tables && layer.type == Type::kVdi && layer.use.serves) {
    TRY_ASSIGN(const bool sound, image::has_sound_vdi_table(file));
    has_tables = !sound;
  }
  if (!has_program("qemu-img")) {
    return Error(Code::kUnsupported,
                 fmt::format("this {} image is read by qemu-img, which is not installed (Debian: "
                             "qemu-utils)",
                             image::type_title(layer.type)));
  }
  std::string out =
      fmt::format(R"("driver":"{}","file":{})", image::qemu_driver(layer.type), children);
  // Tables that are being written need not agree with each other.
  if (has_tables && !file.has_accepted_writer()) TRY(check_tables_with_qemu(out, layer.type));
  return layer.use.serves ? describe_served(layer, children, folder) : out;
}

std::vector<std::string> ImageChain::other_files() const {
  std::vector<std::string> out;
  for (size_t i = 1; i < files_.size(); ++i) out.push_back(files_[i].name);
  return out;
}

Error ImageChain::with_file_names(Error error) const {
  std::string& text = error.message;
  const size_t first = text.find("'json:{");
  const size_t last = text.rfind("}'");
  if (first != std::string::npos && last != std::string::npos && first < last) {
    text.replace(first, last + 2 - first, "the image");
  }
  for (const NamedImage& one : files_) {
    error = with_file_name(std::move(error), one.file->path(), one.name);
  }
  return error;
}

Status ImageChain::check_unchanged() const {
  for (const NamedImage& one : files_) {
    if (!raw_ && !written_.contains(one.file.get()) && one.file->changed()) {
      return Error(Code::kConflict, one.name + " was changed while it was read");
    }
  }
  return {};
}

}  // namespace strata::host
