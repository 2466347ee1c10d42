// Follows the references of an image layer by layer, checks each file, and writes QEMU's options.
#include "blockdev/export/host/image_chain.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <filesystem>

#include "blockdev/device/image/completeness.h"
#include "blockdev/device/image/qcow2.h"
#include "blockdev/export/host/command.h"
#include "common/base/strings.h"

namespace strata::host {

using image::Type;

struct ImageChain::Layer {
  NamedImage image;
  Type type = Type::kRaw;
  image::References references;
};

namespace {

// The path has only digits and slashes beside "proc" and "fd", so it needs no escaping.
std::string file_options(const LocalImage& file) {
  return fmt::format(R"({{"driver":"{}","filename":"{}"{}}})",
                     file.is_block_device() ? "host_device" : "file", file.path(),
                     file.accepts_writers() ? R"(,"locking":"off")" : "");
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
                                    const OpenReference& open_reference,
                                    const std::string& folder) {
  raise_open_files_limit();
  ImageChain out;
  out.raw_ = type == Type::kRaw;
  out.files_.push_back(top);
  std::vector<Layer> layers = {{top, type, {}}};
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
                                                 const OpenReference& open_reference,
                                                 const std::string& folder) {
  image::VmdkDescriptor descriptor = *layer.references.vmdk;
  descriptor.parent.clear();
  for (image::VmdkExtent& extent : descriptor.extents) {
    TRY_ASSIGN(const NamedImage part, follow(layer.image, "extent", extent.file, open_reference));
    const Status whole = image::check_vmdk_extent(*part.file, extent);
    if (!whole.ok()) return whole.error().with_context("its extent " + part.name);
    extent.file = part.file->path();
  }
  TRY_ASSIGN(UnnamedFile file, scratch_file(folder, "descriptor"));
  TRY(write_sparse(file, folder, 0, as_bytes(image::write_vmdk_descriptor(descriptor))));
  TRY_ASSIGN(auto written, LocalImage::of(std::move(file)));
  return file_options(*descriptors_.emplace_back(std::move(written)));
}

// The members of one layer's options, without its backing layer.
Result<std::string> ImageChain::describe(const Layer& layer, const OpenReference& open_reference,
                                         const std::string& folder) {
  LocalImage& file = *layer.image.file;
  const image::References& named = layer.references;
  std::string children = file_options(file);
  std::shared_ptr<LocalImage> data;
  if (named.vmdk && !named.vmdk->extents.empty()) {
    TRY_ASSIGN(children, describe_extents(layer, open_reference, folder));
  } else if (named.vmdk) {
    TRY(image::check_vmdk_extent(file, {image::VmdkExtent::Kind::kSparse, 0, {}, 0}));
  } else if (!named.data_file.empty()) {
    TRY_ASSIGN(const NamedImage opened,
               follow(layer.image, "data file", named.data_file, open_reference));
    data = opened.file;
    children += R"(,"data-file":)" + file_options(*data);
  }
  TRY(image::check_complete(file, layer.type));
  bool has_tables =
      is_one_of(layer.type, std::initializer_list<Type>{Type::kQed, Type::kVdi, Type::kParallels});
  if (layer.type == Type::kQcow2) {
    TRY(image::check_qcow2_complete(file, data.get()));
    TRY_ASSIGN(const bool dirty, image::is_qcow2_dirty(file));
    has_tables = !dirty;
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
  return out;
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
    if (!raw_ && one.file->changed()) {
      return Error(Code::kConflict, one.name + " was changed while it was read");
    }
  }
  return {};
}

}  // namespace strata::host
