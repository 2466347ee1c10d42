# Replication, access logs, an inventory and Requester Pays, with the role and policies that AWS needs for them.
variable "endpoint" { type = string }

terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

provider "aws" {
  region                  = "us-east-1"
  s3_use_path_style       = true
  skip_metadata_api_check = true
  endpoints {
    s3        = var.endpoint
    iam       = var.endpoint
    sts       = var.endpoint
    s3control = replace(var.endpoint, "127.0.0.1", "localhost")
  }
}

resource "aws_s3_bucket" "all" {
  for_each      = toset(["data", "copy", "audit"])
  bucket        = "tf-${each.key}"
  force_destroy = true
}

locals {
  data  = aws_s3_bucket.all["data"]
  copy  = aws_s3_bucket.all["copy"]
  audit = aws_s3_bucket.all["audit"]
}

resource "aws_s3_bucket_versioning" "all" {
  for_each = toset(["data", "copy"])
  bucket   = aws_s3_bucket.all[each.key].id
  versioning_configuration { status = "Enabled" }
}

resource "aws_iam_role" "replication" {
  name = "replication"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "s3.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "replication" {
  role = aws_iam_role.replication.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = ["s3:GetReplicationConfiguration", "s3:ListBucket"], Resource = local.data.arn },
      { Effect = "Allow", Action = "s3:GetObjectVersion*", Resource = "${local.data.arn}/*" },
      { Effect = "Allow", Action = "s3:Replicate*", Resource = "${local.copy.arn}/*" },
    ]
  })
}

resource "aws_s3_bucket_replication_configuration" "data" {
  depends_on = [aws_s3_bucket_versioning.all]
  bucket     = local.data.id
  role       = aws_iam_role.replication.arn
  rule {
    status = "Enabled"
    filter {}
    delete_marker_replication { status = "Enabled" }
    destination {
      bucket = local.copy.arn
      replication_time {
        status = "Enabled"
        time { minutes = 15 }
      }
      metrics {
        status = "Enabled"
        event_threshold { minutes = 15 }
      }
    }
  }
  rule {
    id       = "cold"
    priority = 2
    status   = "Enabled"
    filter {
      and {
        prefix = "old/"
        tags   = { use = "rare" }
      }
    }
    delete_marker_replication { status = "Disabled" }
    source_selection_criteria {
      sse_kms_encrypted_objects { status = "Enabled" }
    }
    destination {
      bucket        = local.copy.arn
      storage_class = "STANDARD_IA"
      encryption_configuration { replica_kms_key_id = "arn:aws:kms:us-east-1:000000000001:key/copy" }
    }
  }
}

# A rule without a filter is sent in the first version of the schema.
resource "aws_s3_bucket_replication_configuration" "back" {
  depends_on = [aws_s3_bucket_versioning.all]
  bucket     = local.copy.id
  role       = aws_iam_role.replication.arn
  rule {
    status = "Enabled"
    destination { bucket = local.data.arn }
  }
}

resource "aws_s3_bucket_policy" "audit" {
  bucket = local.audit.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [for folder, service in { logs = "logging.s3", inventory = "s3" } : {
      Effect    = "Allow"
      Principal = { Service = "${service}.amazonaws.com" }
      Action    = "s3:PutObject"
      Resource  = "${local.audit.arn}/${folder}/*"
      Condition = { ArnLike = { "aws:SourceArn" = [local.data.arn, local.copy.arn] } }
    }]
  })
}

resource "aws_s3_bucket_logging" "data" {
  bucket        = local.data.id
  target_bucket = local.audit.id
  target_prefix = "logs/"
  target_object_key_format {
    partitioned_prefix { partition_date_source = "EventTime" }
  }
}

resource "aws_s3_bucket_logging" "copy" {
  bucket        = local.copy.id
  target_bucket = local.audit.id
  target_prefix = "logs/copy/"
}

resource "aws_s3_bucket_inventory" "data" {
  bucket                   = local.data.id
  name                     = "daily"
  included_object_versions = "All"
  optional_fields          = ["Size", "ReplicationStatus"]
  schedule { frequency = "Daily" }
  destination {
    bucket {
      format     = "Parquet"
      bucket_arn = local.audit.arn
      prefix     = "inventory"
      encryption {
        sse_s3 {}
      }
    }
  }
}

resource "aws_s3_bucket_request_payment_configuration" "data" {
  bucket = local.data.id
  payer  = "Requester"
}
