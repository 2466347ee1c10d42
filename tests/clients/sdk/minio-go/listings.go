package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
)

type listOptions = minio.ListObjectsOptions

func list(bucket string, options listOptions) (all []minio.ObjectInfo) {
	for info := range client.ListObjects(ctx, bucket, options) {
		check(info.Err)
		all = append(all, info)
	}
	return all
}

func expectKeys(options listOptions, want string) {
	for _, options.MaxKeys = range []int{0, 1} {
		var keys []string
		for _, info := range list("listed", options) {
			keys = append(keys, info.Key)
		}
		slices.Sort(keys)
		expect(fmt.Sprintf("%+v", options), strings.Join(keys, ","), want)
	}
}

func listings() {
	check(client.MakeBucket(ctx, "listed", minio.MakeBucketOptions{}))
	check(client.EnableVersioning(ctx, "listed"))
	pairs := map[string]string{"Kind": "b c+"}
	for _, key := range []string{"a", "a", "d/1 +", "d/2", "z"} {
		must(put("listed", key, putOptions{UserMetadata: pairs, UserTags: pairs}))
	}
	for _, first := range []bool{false, true} {
		expectKeys(listOptions{UseV1: first}, "a,d/,z")
		expectKeys(listOptions{UseV1: first, Prefix: "d/"}, "d/1 +,d/2")
		expectKeys(listOptions{UseV1: first, Recursive: true, StartAfter: "d/1 +"}, "d/2,z")
	}
	expectKeys(listOptions{Unsorted: true, Recursive: true, WithRestoreStatus: true}, "a,d/1 +,d/2,z")
	expectKeys(listOptions{WithVersions: true}, "a,a,d/,z")
	expect("reversed", list("listed", listOptions{WithVersions: true, ReverseVersions: true, Prefix: "a"})[1].IsLatest, true)
	for _, on := range []bool{false, true} {
		expect("owner", list("listed", listOptions{FetchOwner: &on})[0].Owner.DisplayName != "", on)
		info := list("listed", listOptions{WithMetadata: true, WithVersions: on})[0]
		expect("metadata", info.UserMetadata["X-Amz-Meta-Kind"], pairs["Kind"])
		expect("tags", map[string]string(info.UserTags), pairs)
	}
	id := must(minio.Core{Client: client}.NewMultipartUpload(ctx, "listed", "d/open", putOptions{}))
	expect("uploads", (<-client.ListIncompleteUploads(ctx, "listed", "d/", true)).UploadID, id)
	check(client.RemoveIncompleteUpload(ctx, "listed", "d/open"))
	check(client.RemoveObject(ctx, "listed", "d", minio.RemoveObjectOptions{ForceDelete: true}))
	expectKeys(listOptions{WithVersions: true}, "a,a,z")
}
