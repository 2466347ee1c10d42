#include "strata/serve/bucket_files.h"

#include <algorithm>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "common/base/parse.h"
#include "objstore/rules/decision.h"
#include "objstore/rules/encryption_choice.h"
#include "objstore/rules/parsed_settings.h"

namespace strata::roof {
namespace {

// Images are mostly read from the beginning to the end, in small parts.
constexpr size_t kWindowBytes = 4 * kMiB;

// What policies may ask of a request about an object.
class ObjectContext final : public access::GlobalContext {
 public:
  ObjectContext(const access::Principal& who, const access::RequestFacts& facts,
                const std::optional<object::Extras>& object)
      : GlobalContext(who, facts), object_(object) {}
  [[nodiscard]] Values find(std::string_view key) const override {
    constexpr std::string_view kTag = "s3:existingobjecttag/";
    if (key == "s3:resourceaccount") return if_any(facts().resource_account);
    if (!key.starts_with(kTag)) return GlobalContext::find(key);
    if (!object_) return std::nullopt;
    for (const auto& [name, value] : object_->tags) {
      if (ascii_iequals(name, key.substr(kTag.size()))) return one(value);
    }
    return std::nullopt;
  }

 private:
  const std::optional<object::Extras>& object_;
};

async::Task<Result<object::OpenObject>> open_object(object::ObjectStore& objects,
                                                    object::GetRequest request) {
  co_return co_await objects.head(std::move(request));
}

async::Task<Status> read_object(object::ObjectStore& objects, object::GetRequest request,
                                MutableBytes to) {
  auto opened = co_await objects.get(std::move(request));
  if (!opened.ok()) co_return std::move(opened).error();
  size_t filled = 0;
  for (;;) {
    auto piece = co_await opened->body->next();
    if (!piece.ok()) co_return std::move(piece).error();
    if (piece->empty()) break;
    if (piece->size() > to.size() - filled) break;
    std::ranges::copy(*piece, to.begin() + static_cast<ptrdiff_t>(filled));
    filled += piece->size();
  }
  if (filled == to.size()) co_return Status();
  co_return Error(Code::kCorrupt, "the object is shorter than it was");
}

async::Task<Status> put_object_from(object::ObjectStore& objects, object::PutRequest request,
                                    async::ByteSource& body) {
  auto put = co_await objects.put(std::move(request), body);
  if (!put.ok()) co_return std::move(put).error();
  co_return Status();
}

class ObjectFile final : public image::ImageFile {
 public:
  ObjectFile(object::ObjectStore& objects, async::LoopThreads& loops, BucketFile file,
             std::string etag, uint64_t size_bytes)
      : objects_(objects),
        loops_(loops),
        file_(std::move(file)),
        etag_(std::move(etag)),
        size_bytes_(size_bytes) {}
  [[nodiscard]] uint64_t size_bytes() const override { return size_bytes_; }
  [[nodiscard]] Status read(uint64_t offset, MutableBytes to) override {
    while (!to.empty()) {
      if (offset < window_at_ || offset >= window_at_ + window_.size()) TRY(fill(offset));
      const Bytes there = Bytes(window_).subspan(offset - window_at_);
      const size_t part = std::min(there.size(), to.size());
      std::ranges::copy(there.first(part), to.begin());
      to = to.subspan(part);
      offset += part;
    }
    return {};
  }

 private:
  [[nodiscard]] Status fill(uint64_t offset) {
    if (offset >= size_bytes_) return Error(Code::kCorrupt, "the image ends too early");
    window_at_ = offset;
    window_.resize(std::min<uint64_t>(kWindowBytes, size_bytes_ - offset));
    object::GetRequest request;
    request.bucket = file_.bucket;
    request.key = file_.key;
    request.conditions.if_match = '"' + etag_ + '"';
    request.range = object::ByteRange{offset, offset + window_.size() - 1, {}};
    const Status read = loops_.run(read_object(objects_, std::move(request), window_));
    if (!read.ok()) window_.clear();
    return read;
  }

  object::ObjectStore& objects_;
  async::LoopThreads& loops_;
  const BucketFile file_;
  const std::string etag_;
  const uint64_t size_bytes_;
  uint64_t window_at_ = 0;
  ByteVector window_;
};

// The image is made on a thread that may block, and sent from the loop.
class WriterSource final : public async::ByteSource {
 public:
  WriterSource(image::ImageWriter& image, async::BlockingPool& pool,
               const std::atomic<bool>& cancelled, std::atomic<uint64_t>& written)
      : image_(image), pool_(pool), cancelled_(cancelled), written_(written) {}
  [[nodiscard]] async::Task<Result<Bytes>> next() override {
    if (cancelled_.load()) co_return Error(Code::kClosed, "it was cancelled");
    auto work = [this] { return image_.next(); };
    Result<Bytes> piece = co_await pool_.run(std::move(work));
    if (piece.ok()) written_.fetch_add(piece->size());
    co_return piece;
  }

 private:
  image::ImageWriter& image_;
  async::BlockingPool& pool_;
  const std::atomic<bool>& cancelled_;
  std::atomic<uint64_t>& written_;
};

}  // namespace

Status BucketFiles::check(const access::Caller& caller, const access::RequestFacts& connection,
                          std::string_view action, const BucketFile& file) const {
  const auto bucket = ground_.loops.run(ground_.objects.bucket(file.bucket));
  if (!bucket.ok()) {
    if (bucket.error().code != Code::kNotFound) return bucket.error();
    return cloud::error(cloud::kValue,
                        "The bucket " + file.bucket.substr(0, 64) + " does not exist.");
  }
  TRY_ASSIGN(const rules::BucketRules rules,
             rules::BucketRulesCache(ground_.owner).rules_of(*bucket));
  object::VersionName name{file.bucket, file.key, {}};
  TRY_ASSIGN(const std::optional<object::Extras> object,
             ground_.loops.run(rules::object_in_question(ground_.objects, caller, rules, action,
                                                         std::move(name))));
  access::RequestFacts facts = connection;
  facts.resource_account = rules.owner;
  const ObjectContext context(*caller.principal, facts, object);
  const rules::Question question{
      caller, rules, {rules.name, file.key}, object ? &*object : nullptr};
  TRY_ASSIGN(const access::Decision decision, rules::decide(question, action, context));
  if (decision.allowed) return {};
  return Error(Code::kPermissionDenied, cloud::kDenied,
               "You are not authorized to perform: " + std::string(action) + " on s3://" +
                   file.bucket + "/" + file.key);
}

Result<std::unique_ptr<image::ImageFile>> BucketFiles::open(const BucketFile& file) const {
  object::GetRequest request;
  request.bucket = file.bucket;
  request.key = file.key;
  const auto opened = ground_.loops.run(open_object(ground_.objects, std::move(request)));
  if (!opened.ok()) return opened.error();
  return std::unique_ptr<image::ImageFile>(std::make_unique<ObjectFile>(
      ground_.objects, ground_.loops, file, opened->info.etag, opened->info.size_bytes));
}

Status BucketFiles::write(const std::string& account, const BucketFile& file,
                          image::ImageWriter& image, const std::atomic<bool>& cancelled,
                          std::atomic<uint64_t>& written) const {
  TRY_ASSIGN(const object::BucketInfo bucket,
             ground_.loops.run(ground_.objects.bucket(file.bucket)));
  object::PutRequest request;
  request.bucket = file.bucket;
  request.key = file.key;
  request.size_bytes = image.size_bytes();
  TRY_ASSIGN(const rules::BucketRules rules,
             rules::BucketRulesCache(ground_.owner).rules_of(bucket));
  const bool by_bucket = rules.access->ownership == access::Ownership::kBucketOwnerEnforced;
  if (!by_bucket && account != rules.owner) request.extras.owner = account;
  const rules::KeyPlace keys{&ground_.keys, ground_.region, ground_.owner};
  TRY_ASSIGN(request.encryption, rules::default_choice(keys, *rules::SettingsCache().of(bucket)));
  WriterSource source(image, ground_.pool, cancelled, written);
  return ground_.loops.run(put_object_from(ground_.objects, std::move(request), source));
}

}  // namespace strata::roof
