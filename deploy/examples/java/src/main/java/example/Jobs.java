package example;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Gives each job to one worker. */
public record Jobs(S3Client s3) {
  private static final String BUCKET = "jobs";

  /** Whether the job now belongs to this worker. */
  public boolean claim(String job, String worker) {
    try {
      s3.putObject(put -> put.bucket(BUCKET).key(job).ifNoneMatch("*"), RequestBody.fromString(worker));
      return true;
    } catch (S3Exception error) {
      if (!"PreconditionFailed".equals(error.awsErrorDetails().errorCode())) {
        throw error;
      }
      // The object may be our own, from an attempt whose response was lost.
      return s3.getObjectAsBytes(get -> get.bucket(BUCKET).key(job)).asUtf8String().equals(worker);
    }
  }
}
