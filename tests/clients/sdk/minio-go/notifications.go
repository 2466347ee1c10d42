package main

import (
	"context"
	"net/http/httptrace"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/notification"
)

func notificationRules() {
	check(client.MakeBucket(ctx, "events", minio.MakeBucketOptions{}))
	rule := notification.NewConfig(notification.NewArn("minio", "sqs", "", "hook", "webhook"))
	rule.AddEvents(notification.ObjectCreatedAll, notification.ObjectRemovedAll, notification.ObjectAccessedAll,
		notification.ObjectTransitionAll, notification.ObjectReplicationAll, notification.BucketRemovedAll)
	rule.AddFilterPrefix("in/")
	rule.AddFilterSuffix(".txt")
	var rules notification.Configuration
	rules.AddQueue(rule)
	check(client.SetBucketNotification(ctx, "events", rules))
	stored := must(client.GetBucketNotification(ctx, "events")).QueueConfigs[0]
	expect("the rule", stored.Equal(rule.Events, "in/", ".txt"), true)
	must(put("events", "other.txt", putOptions{}))
	must(put("events", "in/hooked.txt", putOptions{}))
	check(client.RemoveAllBucketNotification(ctx, "events"))
	expect("rules", len(must(client.GetBucketNotification(ctx, "events")).QueueConfigs), 0)
}

// Returns once the server listens. An empty bucket stands for all.
func listen(bucket, prefix, suffix string, events ...string) <-chan notification.Info {
	begun, begin := context.WithCancel(ctx)
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotFirstResponseByte: begin})
	heard := client.ListenBucketNotification(traced, bucket, prefix, suffix, events)
	<-begun.Done()
	return heard
}

func expectEvents(heard <-chan notification.Info, names ...string) {
	for _, name := range names {
		info := <-heard
		check(info.Err)
		expect("event", info.Records[0].EventName, name)
	}
}

func listening() {
	ofBucket := listen("events", "in/", ".txt", "s3:ObjectRemoved:*", "s3:ObjectCreated:*", "s3:ObjectAccessed:Get")
	ofAll := listen("", "", "", "s3:BucketRemoved:*", "s3:BucketCreated:*")
	for _, key := range []string{"a.txt", "in/a.jpg", "in/a.txt"} {
		must(put("events", key, putOptions{}))
	}
	must(client.StatObject(ctx, "events", "in/a.txt", minio.StatObjectOptions{}))
	read("events", "in/a.txt", minio.GetObjectOptions{})
	check(client.RemoveObject(ctx, "events", "in/a.txt", minio.RemoveObjectOptions{}))
	expectEvents(ofBucket, "s3:ObjectCreated:Put", "s3:ObjectAccessed:Get", "s3:ObjectRemoved:Delete")
	check(client.MakeBucket(ctx, "brief", minio.MakeBucketOptions{}))
	check(client.RemoveBucket(ctx, "brief"))
	expectEvents(ofAll, "s3:BucketCreated:*", "s3:BucketRemoved:*")
}
