// minio-go's options for uploads, listings and notifications. The server at AWS_ENDPOINT_URL has a
// webhook named "hook".
package main

import (
	"context"
	"fmt"
	"log"
	"net/url"
	"os"
	"reflect"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

var (
	ctx    = context.Background()
	client *minio.Client
	failed bool
)

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func expect(what string, got, want any) bool {
	same := reflect.DeepEqual(got, want)
	if !same {
		log.Printf("%s: got %v, want %v", what, got, want)
		failed = true
	}
	return same
}

func codeOf[T any](_ T, err error) string {
	return minio.ToErrorResponse(err).Code
}

func main() {
	endpoint := must(url.Parse(os.Getenv("AWS_ENDPOINT_URL")))
	client = must(minio.New(endpoint.Host, &minio.Options{
		Creds: credentials.NewEnvAWS(), Secure: endpoint.Scheme == "https", TrailingHeaders: true, MaxRetries: 1,
	}))
	uploads()
	otherWrites()
	snowballs()
	listings()
	notificationRules()
	listening()
	if failed {
		os.Exit(1)
	}
	fmt.Println("done")
}
