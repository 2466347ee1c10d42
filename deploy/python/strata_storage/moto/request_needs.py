"""Finds the needs that show in a request for Strata: IAM checks, accounts, moto's settings, and features of queues."""

import json
import math
import os
import re
from collections.abc import Mapping
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from strata_storage.aws_redirect import LOOPBACK
from strata_storage.moto import backends, needs, notes, original, trace_needs
from strata_storage.moto.notes import Note

ACCESS_KEY = re.compile(r"(?:Credential=|AWSAccessKeyId=|^AWS )(\w{1,128})")
LISTING = {"list-type", "versions", "prefix", "delimiter", "marker", "encoding-type"}
# SQS and SNS refuse these with the code of any bad value, so the trace does not show them. A test compares this with
# common/gateway/parameter_tables.
REFUSED_FIELD = re.compile(r"Fifo\w+|\w*Deduplication\w*|(Archive|DataProtection|Delivery|Replay)Policy|ReplayStatus"
                           r"|\w+RoleArn|PhoneNumber|TracingConfig")


class Request:
    """body: only that of SQS and SNS is read, and it may be cut short."""

    def __init__(self, service: str, method: str, url: str, headers: Mapping[str, Any], body: Any = None) -> None:
        self.service, self.method, self.url = service, method, urlsplit(url)
        self.headers = {name.lower(): _text(value) for name, value in headers.items()}
        self.query = dict(parse_qsl(self.url.query, keep_blank_values=True))
        self.signature = self.headers.get("authorization") or self.url.query
        self.fields = _fields(_text(body) or self.url.query) if service in ("sqs", "sns") else {}

    def is_for_object(self) -> bool:
        bucket_in_host = re.search(r"\.(s3[.-]|localhost)", self.url.netloc)
        return self.service == "s3" and bool(re.match("/." if bucket_in_host else "/[^/]+/.", self.url.path))


def _text(value: Any) -> str:
    return value.decode(errors="replace") if isinstance(value, bytes) else value if isinstance(value, str) else ""


def _fields(body: str) -> dict[str, Any]:
    """A call's parameters and attributes, with those of its batch entries."""
    if body.startswith("{"):
        try:
            call = json.loads(body)
            return {name: value for part in (call, call.get("Attributes", {}), *call.get("Entries", ()))
                    for name, value in part.items()}
        except (ValueError, TypeError, AttributeError, RecursionError):
            return {}
    form, fields = dict(parse_qsl(body)), {}
    for name, value in form.items():
        if attribute := re.fullmatch(r"(Attribute(?:s\.entry\.\d+\.|\.\d+\.|\.)?)(key|Name)", name):
            fields[value] = form.get(attribute[1] + ("value" if attribute[2] == "key" else "Value"), "")
        else:
            fields[re.sub(r"^\w+BatchRequestEntr\w+\.(member\.)?\d+\.", "", name).partition(".")[0]] = value
    return fields


def _check_iam() -> None:
    """Each of moto's ways to turn the checks on sets this number of calls that are still free."""
    name, reason = "INITIAL_NO_AUTH_ACTION_COUNT", "moto's IAM checks are on"
    free = float(original.loaded("moto.settings", name, os.environ.get(name, math.inf)))
    if free == math.inf:
        return
    needs.note(Note.REFUSED, reason)
    if "iam" in backends.strata_services():  # then the policies of its users hold
        return
    counter = original.loaded("moto.core.responses", "ActionAuthenticatorMixin")
    if counter is not None and counter.request_count < free:
        counter.request_count += 1
    else:
        needs.stop_for(reason)


def _check_account(request: Request) -> None:
    key = ACCESS_KEY.search(request.signature)
    of_process = os.environ.get("MOTO_ACCOUNT_ID")
    account = (of_process or request.headers.get("x-moto-account-id") or original.account_of(key[1] if key else "")
               or backends.DEFAULT_ACCOUNT_ID)
    seen = trace_needs.since_reset.accounts
    seen.add(account)
    is_strata = account == backends.emulator()._option("--account")
    # S3's answers name no account, so it serves any that the whole process uses.
    shows_account = request.service != "s3" or any(name.endswith("bucket-owner") for name in request.headers)
    is_only = len(seen) == 1 and account == (of_process or backends.DEFAULT_ACCOUNT_ID)
    if is_only and (is_strata or not shows_account):
        return
    reason = "a second account is used, " + max(seen, key=lambda one: one != backends.DEFAULT_ACCOUNT_ID)
    is_shared = os.environ.get("MOTO_S3_ALLOW_CROSSACCOUNT_ACCESS", "true").lower() == "true"
    if is_shared and request.is_for_object() and not shows_account:  # moto too lets every account use an object
        if not is_strata and len(seen) > 1:
            seen.discard(account)
        needs.note(Note.DIFFERS, reason)
    else:
        needs.stop_for(reason)


def _check_patches(service: str) -> None:
    for module, kind in (("models", "Backend"), ("responses", "Response")):
        owner = original.loaded(f"moto.{service}.{module}", service.upper() + kind)
        for name, member in list(getattr(owner, "__dict__", {}).items()):
            if callable(member) and not str(getattr(member, "__module__", "")).startswith("moto."):
                needs.note(Note.DIFFERS, f"moto's {service.upper()}{kind}.{name} is patched")


def _check_s3(request: Request) -> None:
    is_listing = request.method == "GET" and LISTING & request.query.keys() and "max-keys" not in request.query
    if is_listing and os.environ.get("MOTO_S3_DEFAULT_MAX_KEYS", "1000") != "1000":
        needs.stop_for("MOTO_S3_DEFAULT_MAX_KEYS is set")
    if "restore" in request.query and (manager := original.loaded("moto.moto_api", "state_manager")):
        if manager.get_transition("s3::keyrestore").get("progression") != "immediate":
            needs.stop_for("moto's state manager delays restores")
    if ".s3-accesspoint" in request.url.netloc:
        needs.stop_for("Strata lacks access points")


def _check_queues(request: Request) -> None:
    fields = request.fields
    if str(fields.get("QueueName", fields.get("Name"))).endswith(".fifo"):
        needs.note(Note.REFUSED, "Strata lacks FIFO queues and topics")
    for name, value in fields.items():
        if REFUSED_FIELD.fullmatch(name) and str(value).lower() not in ("", "false", "passthrough"):
            needs.note(Note.REFUSED, f"Strata lacks {name} in {request.service}")
    if (protocol := fields.get("Protocol", "sqs")) in ("http", "https"):
        if not LOOPBACK.match(str(fields.get("Endpoint")).partition("//")[2].lstrip("[")):
            needs.note(Note.DIFFERS, "a topic posts to a URL that only this process can mock")
    elif protocol != "sqs":
        needs.note(Note.REFUSED, f"Strata lacks {protocol} subscribers")
    if fields.keys() & {"tags", "Tag", "Tags"}:
        trace_needs.since_reset.tagged.add(request.service)


def check(request: Request) -> None:
    """Before a request is sent to Strata. May raise NeedsMoto."""
    notes.put(Note.USED_STRATA)
    _check_iam()
    _check_account(request)
    _check_patches(request.service)
    if getattr(original.loaded("moto.moto_api", "recorder"), "_user_enabled", False):
        needs.stop_for("moto's recorder is on")
    if request.service == "s3":
        _check_s3(request)
    elif request.service in ("sqs", "sns"):
        _check_queues(request)
