package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"
)

const partSize = 5 << 20

type putOptions = minio.PutObjectOptions

// The options, and a header that they give the object.
type upload struct {
	options       putOptions
	header, value string
}

var content = bytes.Repeat([]byte("0123456789a"), partSize/10)

func put(bucket, key string, options putOptions) (minio.UploadInfo, error) {
	return client.PutObject(ctx, bucket, key, strings.NewReader("abc"), 3, options)
}

func read(bucket, key string, options minio.GetObjectOptions) ([]byte, http.Header) {
	body, _, headers, err := minio.Core{Client: client}.GetObject(ctx, bucket, key, options)
	check(err)
	defer body.Close()
	return must(io.ReadAll(body)), headers
}

func uploadCases() map[string]upload {
	later := time.Now().UTC().Add(time.Hour)
	const sse = "X-Amz-Server-Side-Encryption"
	cases := map[string]upload{
		"metadata":    {putOptions{UserMetadata: map[string]string{"a": "b"}}, "X-Amz-Meta-A", "b"},
		"tags":        {putOptions{UserTags: map[string]string{"a": "b c"}}, "X-Amz-Tagging-Count", "1"},
		"type":        {putOptions{ContentType: "a/b"}, "Content-Type", "a/b"},
		"encoding":    {putOptions{ContentEncoding: "br"}, "Content-Encoding", "br"},
		"disposition": {putOptions{ContentDisposition: "inline"}, "Content-Disposition", "inline"},
		"language":    {putOptions{ContentLanguage: "fi"}, "Content-Language", "fi"},
		"cache":       {putOptions{CacheControl: "no-cache"}, "Cache-Control", "no-cache"},
		"expires":     {putOptions{Expires: later}, "Expires", later.Format(http.TimeFormat)},
		"retention":   {putOptions{Mode: minio.Governance, RetainUntilDate: later}, "X-Amz-Object-Lock-Mode", "GOVERNANCE"},
		"hold":        {putOptions{LegalHold: minio.LegalHoldEnabled}, "X-Amz-Object-Lock-Legal-Hold", "ON"},
		"class":       {putOptions{StorageClass: "REDUCED_REDUNDANCY"}, "X-Amz-Storage-Class", "REDUCED_REDUNDANCY"},
		"redirect":    {putOptions{WebsiteRedirectLocation: "/a"}, "X-Amz-Website-Redirect-Location", "/a"},
		"sse-s3":      {putOptions{ServerSideEncryption: encrypt.NewSSE()}, sse, "AES256"},
		"sse-kms":     {putOptions{ServerSideEncryption: must(encrypt.NewSSEKMS("k", map[string]string{"a": "b"}))}, sse, "aws:kms"},
		"sse-c":       {putOptions{ServerSideEncryption: must(encrypt.NewSSEC(content[:32]))}, sse + "-Customer-Algorithm", "AES256"},
		"md5":         {options: putOptions{SendContentMd5: true}},
		"unsigned":    {options: putOptions{DisableContentSha256: true}},
		"whole":       {options: putOptions{DisableMultipart: true}},
		"concurrent":  {options: putOptions{NumThreads: 2, ConcurrentStreamParts: true}},
		"auto":        {options: putOptions{AutoChecksum: minio.ChecksumCRC32}},
	}
	for i, kind := range []minio.ChecksumType{
		minio.ChecksumCRC32, minio.ChecksumCRC32C, minio.ChecksumSHA1, minio.ChecksumSHA256, minio.ChecksumCRC64NVME,
		minio.ChecksumFullObjectCRC32, minio.ChecksumFullObjectCRC32C, minio.ChecksumMD5, minio.ChecksumSHA512,
		minio.ChecksumXXHash64, minio.ChecksumXXHash3, minio.ChecksumXXHash128,
	} {
		cases[fmt.Sprint(i, "-", kind)] = upload{options: putOptions{Checksum: kind}}
	}
	return cases
}

// Each option in one request, in parts, and as a stream of unknown length.
func uploads() {
	check(client.MakeBucket(ctx, "uploads", minio.MakeBucketOptions{ObjectLocking: true}))
	for name, one := range uploadCases() {
		for _, size := range []int{100, len(content), -1} {
			if size < 0 && one.options.DisableMultipart {
				continue
			}
			key, sent := fmt.Sprint(name, "/", size), content[:max(size, 100)]
			one.options.PartSize = partSize
			_, err := client.PutObject(ctx, "uploads", key, bytes.NewReader(sent), int64(size), one.options)
			if !expect(key, err, nil) {
				continue
			}
			got, headers := read("uploads", key, minio.GetObjectOptions{
				Checksum: true, ServerSideEncryption: one.options.ServerSideEncryption,
			})
			expect(key+" is whole", bytes.Equal(got, sent), true)
			expect(key, headers.Get(one.header), one.value)
			if one.options.Checksum.IsSet() {
				expect(key+" has its checksum", headers.Get(one.options.Checksum.Key()) != "", true)
			}
		}
	}
}

func otherWrites() {
	check(client.MakeBucket(ctx, "writes", minio.MakeBucketOptions{}))
	check(client.MakeBucket(ctx, "writes", minio.MakeBucketOptions{ForceCreate: true}))
	var absent, same, other putOptions
	absent.SetMatchETagExcept("*")
	same.SetMatchETag(must(put("writes", "k", absent)).ETag)
	other.SetMatchETag("0123")
	must(put("writes", "k", same))
	expect("if absent", codeOf(put("writes", "k", absent)), "PreconditionFailed")
	expect("if another ETag", codeOf(put("writes", "k", other)), "PreconditionFailed")

	must(client.ComposeObject(ctx, minio.CopyDestOptions{Bucket: "writes", Object: "both", Encryption: encrypt.NewSSE()},
		minio.CopySrcOptions{Bucket: "uploads", Object: fmt.Sprint("type/", len(content))},
		minio.CopySrcOptions{Bucket: "writes", Object: "k"}))
	got, headers := read("writes", "both", minio.GetObjectOptions{})
	expect("composed", string(got) == string(content)+"abc", true)
	expect("composed", headers.Get("X-Amz-Server-Side-Encryption"), "AES256")

	fanOut := minio.PutObjectFanOutRequest{Entries: []minio.PutObjectFanOutEntry{{Key: "a"}, {Key: "b"}}}
	expect("fan-out", codeOf(client.PutObjectFanOut(ctx, "writes", strings.NewReader("abc"), fanOut)), "NotImplemented")
	expect("append", codeOf(client.AppendObject(ctx, "writes", "k", strings.NewReader("d"), 1,
		minio.AppendObjectOptions{})), "NotImplemented")
	check(client.RemoveBucketWithOptions(ctx, "writes", minio.RemoveBucketOptions{ForceDelete: true}))
}

func snowballs() {
	var mixed []byte // compresses to literals, and to copies and repeats of every length
	for i := range 400 {
		mixed = append(fmt.Append(mixed, i*i*7919), content[:i*i*i/2000]...)
	}
	files := map[string][]byte{"empty": {}, strings.Repeat("long/", 60) + "ä": mixed, "repeats": content}
	for i, options := range []minio.SnowballOptions{{}, {InMemory: true, Compress: true, SkipErrs: true}} {
		bucket := fmt.Sprint("snowball", i)
		check(client.MakeBucket(ctx, bucket, minio.MakeBucketOptions{}))
		objects := make(chan minio.SnowballObject, len(files))
		for key, data := range files {
			objects <- minio.SnowballObject{
				Key: key, Size: int64(len(data)), Content: bytes.NewReader(data), Headers: http.Header{"X-Amz-Meta-A": {"b"}},
			}
		}
		close(objects)
		check(client.PutObjectsSnowball(ctx, bucket, options, objects))
		expect(bucket, len(list(bucket, listOptions{Recursive: true})), len(files))
		for key, data := range files {
			got, headers := read(bucket, key, minio.GetObjectOptions{})
			expect(key+" is whole", bytes.Equal(got, data), true)
			expect(key, headers.Get("X-Amz-Meta-A"), "b")
		}
	}
}
