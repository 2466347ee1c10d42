"""The table of access_table_test.py: rules of a bucket, and what S3 then allows each caller.

The callers are `anonymous`, `user` (of the bucket's account) and `other` (the root of another account). In a statement
BUCKET, USER, OTHER and OLD stand for the bucket's name, the two callers' ARNs and the id of the old version.
"""

import dataclasses

# The object `doc` has a current version with the tag age=new and an old one with age=old. `gone` is deleted.
CURRENT = {"current", "head", "copy"}
OLD = {"old", "copy old"}
DELETED = {"deleted"}
TAGS = {"tags"}
LIST = {"list", "list prefix"}
VERSIONS = {"list versions"}
WRITE = {"write"}
DELETE = {"delete"}
DELETE_OLD = {"delete old"}
ALL = CURRENT | OLD | DELETED | TAGS | LIST | VERSIONS | WRITE | DELETE | DELETE_OLD

CALLERS = ("anonymous", "user", "other")
EVERYTHING = ["arn:aws:s3:::BUCKET", "arn:aws:s3:::BUCKET/*"]
PLAIN = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:ListBucket"]
OF_VERSIONS = ["s3:GetObjectVersion", "s3:DeleteObjectVersion", "s3:ListBucketVersions"]
HERE, ELSEWHERE = "127.0.0.1/32", "192.0.2.0/24"


@dataclasses.dataclass
class Rule:
    allowed: dict  # caller: actions; who is not named may do nothing
    bucket_policy: tuple = ()
    user_policy: tuple = ()
    target_policy: tuple = ()  # of the bucket TARGET that copies go to, beside its permission for everybody to write
    acls: dict = dataclasses.field(default_factory=dict)  # "bucket", "current" or "old": a canned ACL, or "other"
    block: str = ""  # a setting of the public access block, turned on after all else


def everybody(actions):
    return dict.fromkeys(CALLERS, actions)


def allow(action, to="*", on=EVERYTHING, **condition):
    """`to` is None in a user's policy."""
    statement = {"Effect": "Allow", "Action": action, "Resource": on}
    if to:
        statement["Principal"] = to if to == "*" else {"AWS": to}
    return {**statement, "Condition": condition} if condition else statement


def deny(action, to="*", on=EVERYTHING, **condition):
    """It spares the owner, who puts back what the callers delete."""
    spared = {"aws:PrincipalArn": "arn:aws:iam::000000000001:root"}
    return {**allow(action, to, on, ArnNotEquals=spared, **condition), "Effect": "Deny"}


def all_but(*statements):
    return (allow("s3:*"), *statements)


def tagged(age):
    return {"s3:ExistingObjectTag/age": age}


RULES = {
    "no rule": Rule({}),

    "bucket policy allows all": Rule(everybody(ALL), [allow("s3:*")]),
    "bucket policy allows the plain actions": Rule(everybody(CURRENT | LIST | WRITE | DELETE), [allow(PLAIN)]),
    "bucket policy allows the actions for versions":
        Rule(everybody(OLD | DELETED | VERSIONS | DELETE_OLD), [allow(OF_VERSIONS)]),
    "bucket policy allows only writing": Rule(everybody(WRITE), [allow("s3:PutObject")]),
    "bucket policy names callers":
        Rule({"user": CURRENT, "other": LIST}, [allow("s3:GetObject", "USER"), allow("s3:ListBucket", "OTHER")]),
    "bucket policy names a key":
        Rule(everybody(CURRENT | OLD | TAGS), [allow("s3:*", on="arn:aws:s3:::BUCKET/doc")]),
    "bucket policy denies the actions for versions":
        Rule(everybody(CURRENT | TAGS | LIST | WRITE | DELETE), all_but(deny(OF_VERSIONS))),
    "bucket policy denies one account": Rule({"anonymous": ALL, "user": ALL}, all_but(deny("s3:*", "OTHER"))),
    "public policy is restricted to the account":
        Rule({"user": CURRENT}, [allow("s3:GetObject")], block="RestrictPublicBuckets"),

    "user policy allows the plain actions":
        Rule({"user": CURRENT | LIST | WRITE | DELETE}, user_policy=[allow(PLAIN, None)]),
    "user policy denies what the bucket allows":
        Rule({"anonymous": CURRENT | LIST, "user": LIST, "other": CURRENT | LIST},
             [allow(["s3:GetObject", "s3:ListBucket"])], [deny("s3:GetObject", None)]),
    "bucket policy denies what the user policy allows":
        Rule({"user": OLD | DELETED | TAGS | VERSIONS | DELETE_OLD}, [deny(PLAIN)], [allow("s3:*", None)]),

    "acl of the current version": Rule(everybody(CURRENT), acls={"current": "public-read"}),
    "acl of the old version": Rule(everybody(OLD), acls={"old": "public-read"}),
    "acl for those who sign": Rule({"user": CURRENT, "other": CURRENT}, acls={"current": "authenticated-read"}),
    "acl for another account": Rule({"other": OLD}, acls={"old": "other"}),
    "acl of the bucket": Rule(everybody(LIST | VERSIONS), acls={"bucket": "public-read"}),
    "public acls are ignored":
        Rule({}, acls=dict.fromkeys(("bucket", "current", "old"), "public-read"), block="IgnorePublicAcls"),

    "tag of the current version allows":
        Rule(everybody(CURRENT | TAGS), [allow("s3:GetObject*", StringEquals=tagged("new"))]),
    "tag of the old version allows": Rule(everybody(OLD), [allow("s3:GetObject*", StringEquals=tagged("old"))]),
    "tag of the old version denies":
        Rule(everybody(CURRENT | TAGS | DELETED),
             [allow("s3:GetObject*"), deny("s3:GetObject*", StringEquals=tagged("old"))]),

    "version id allows":
        Rule(everybody(OLD), [allow("s3:GetObjectVersion", StringEquals={"s3:VersionId": "OLD"})]),
    "version id denies":
        Rule(everybody(DELETED),
             [allow("s3:GetObjectVersion"), deny("s3:GetObjectVersion", StringEquals={"s3:VersionId": "OLD"})]),
    "prefix allows": Rule(everybody({"list prefix"}), [allow("s3:ListBucket*", StringLike={"s3:prefix": "do*"})]),
    "prefix denies":
        Rule(everybody({"list", "list versions"}),
             [allow("s3:ListBucket*"), deny("s3:ListBucket*", StringLike={"s3:prefix": "do*"})]),
    "source of a copy denies":
        Rule(everybody(CURRENT - {"copy"}), [allow("s3:GetObject")],
             target_policy=[deny("s3:PutObject", on="arn:aws:s3:::TARGET/*",
                                 StringLike={"s3:x-amz-copy-source": "BUCKET/*"})]),
    "address allows":
        Rule(everybody(CURRENT | LIST), [allow(["s3:GetObject", "s3:ListBucket"], IpAddress={"aws:SourceIp": HERE}),
                                         allow("s3:*", IpAddress={"aws:SourceIp": ELSEWHERE})]),
    "address denies": Rule({}, all_but(deny("s3:*", IpAddress={"aws:SourceIp": HERE}))),
    "lack of tls denies": Rule({}, all_but(deny("s3:*", Bool={"aws:SecureTransport": "false"}))),
}
