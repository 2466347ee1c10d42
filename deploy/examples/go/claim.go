// Package jobs gives each job to one worker.
package jobs

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go"
)

// Claim reports whether the job now belongs to this worker.
func Claim(ctx context.Context, client *s3.Client, job, worker string) (bool, error) {
	bucket := aws.String("jobs")
	_, err := client.PutObject(ctx, &s3.PutObjectInput{
		Bucket: bucket, Key: &job, Body: strings.NewReader(worker), IfNoneMatch: aws.String("*"),
	})
	var refusal smithy.APIError
	if !errors.As(err, &refusal) || refusal.ErrorCode() != "PreconditionFailed" {
		return err == nil, err
	}
	// The object may be our own, from an attempt whose response was lost.
	object, err := client.GetObject(ctx, &s3.GetObjectInput{Bucket: bucket, Key: &job})
	if err != nil {
		return false, err
	}
	defer object.Body.Close()
	owner, err := io.ReadAll(object.Body)
	return err == nil && string(owner) == worker, err
}
