// The products' names for the short names that the server gives its APIs and ports.
const names = new Map(Object.entries({
  s3: "S3", iam: "IAM", sts: "STS", sqs: "SQS", sns: "SNS", ec2: "EC2", ebs: "EBS direct",
  gcs: "Google Cloud Storage", gce: "Google Compute Engine", azure: "Azure Blob Storage",
  azure_queue: "Azure Queue Storage", azure_table: "Azure Table Storage", website: "Websites",
  events: "Bucket events", admin: "Console and metrics", nbd: "NBD", nbd_socket: "NBD socket",
  control: "Command line",
}));

export function apiName(id: string): string {
  return names.get(id) ?? id;
}
