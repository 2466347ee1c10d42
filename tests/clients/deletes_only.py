"""Brings a server on a small disk to the point where it has room for deletes only."""

from botocore.exceptions import ClientError

PADDING = {"CacheControl": "x" * 7000, "ContentDisposition": "x" * 1000}


def leave_room_for_deletes_only(s3, others):
    """Empty objects in the bucket `padding` count as metadata, and use up the rest of the drive's reserve."""
    for padding in PADDING, {}:
        try:
            for number in range(5000):
                others.fill()
                s3.put_object(Bucket="padding", Key=f"{len(padding)}-{number}", **padding)
        except ClientError as error:
            assert error.response["Error"]["Code"] == "InsufficientStorage", error
        else:
            raise AssertionError("the drive still takes metadata")
