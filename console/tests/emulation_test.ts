// Fault rules, the trace and the bill, as the page words them.
import { assert, test } from "./check";
import type { Bill, FaultInfo, JournalMatches, JournalRecord, TrafficBill } from "control-api";
import { decimalsFor, dollarsText, monthGroups, trafficGroups } from "../src/emulation/bill";
import { inForce, oddsText, profileText, ruleOf, settingsText } from "../src/emulation/rules";
import { follow, matches, notFollowed, toggled } from "../src/server/trace";

const fault = (more: Partial<FaultInfo>): FaultInfo => ({ id: "1", effect: "error", matched: 0, hits: 0, ...more });
const request = (more: Partial<JournalRecord>): JournalRecord => ({
  id: 1, time_ms: 0, api: "s3", operation: "GetObject", method: "GET", path: "/photos/cat.jpg", bucket: "photos",
  key: "cat.jpg", caller: "user/ann", access_key: "KEY", status: 404, error: "NoSuchKey", rule: "",
  bytes_in: 0, bytes_out: 0, elapsed_us: 1, held_us: 0, peer: "", request_id: "", ...more,
});
const each = (value: number) => ({ aws: value, gcp: value, azure: value });

test("a form's rule has only what its effect takes", () => {
  assert.deepEqual(ruleOf({ effect: "delay", delay: " 2s ", error: "throttle", bucket: "", key: "a ", times: "1" }),
    { effect: "delay", delay: "2s", key: "a ", times: "1" });
});

test("rules and profiles in words", () => {
  assert.equal(settingsText(fault({ status: 503, error: "SlowDown", bytes: 0 })), "503 SlowDown, at 0 B");
  assert.equal(settingsText(fault({ delay: 250, p99: 2000 })), "250 ms, p99 2 s");
  assert.equal(oddsText(fault({})), "always");
  assert.equal(oddsText(fault({ probability: 0 })), "0%");
  assert.equal(oddsText(fault({ probability: 0.07, after: 2, times: 1, seed: 0 })), "7%, after 2, 1 time, seed 0");
  assert.equal(profileText("x", { first_byte_ms: { "*": { median: 5 }, write: { median: 8 } } }),
    "reads 5 ms, writes 8 ms");
  assert.equal(profileText("x", { first_byte_ms: { read: { median: "2s" } } }), "reads 2s");
});

test("only what changes answers is announced", () => {
  const texts = (status: Parameters<typeof inForce>[0]) => inForce(status).map((one) => one.text);
  assert.deepEqual(texts({ faults: [fault({ times: 1, hits: 1 })], object_profiles: { box: "none" } }), []);
  assert.deepEqual(texts({ faults: [fault({ times: 2, hits: 1 })], object_profiles: { box: "gcs" },
    clock_offset_seconds: 40 * 86400 }),
  ["1 fault rule is active", "1 bucket has a profile", "The clock is 40 days ahead"]);
  assert.deepEqual(texts({ faults: [], object_profiles: { "*": "azure", box: "none" } }),
    ["Buckets have the profile azure, except 1"]);
});

test("the filter of requests", () => {
  const plain = request({});
  for (const fits of ["", "photos", "get CAT", "404", "4xx", "key getobject", "ann nosuch", "bucket:photos", "key:cat"]) {
    assert(matches(plain, fits), fits);
  }
  for (const not of ["put", "5xx", "200", "photos dog", "bucket:photo", "key:jpg", "rule:", "is:held", "is:reset"]) {
    assert(!matches(plain, not), not);
  }
  const hit = request({ status: 0, rule: "12", held_us: 5 });
  for (const fits of ["rule:", "rule:12", "is:held is:reset", "reset"]) assert(matches(hit, fits), fits);
  assert(!matches(hit, "rule:1"));
  assert(matches(request({ rule: "profile:gcs" }), "rule:profile:gcs"));
  assert.equal(toggled("cat", "is:held"), "cat is:held");
  assert.equal(toggled("is:held cat", "is:held"), "cat");
});

test("following the trace keeps the newest and counts the rest", async () => {
  let newest = 5000;
  let gone = 0;
  const find = async (after: number, limit: number): Promise<JournalMatches> => {
    const from = Math.max(Math.min(after, newest), gone);
    const requests = Array.from({ length: Math.min(limit, newest - from) }, (_, at) => request({ id: from + at + 1 }));
    return { requests, count: newest - from, last_id: from + requests.length, lost: Math.max(0, gone - after) };
  };
  let now = await follow(notFollowed, find);
  assert.deepEqual([now.list.length, now.list[0]?.id, now.lost], [1000, 5000, 0]);
  assert.equal(await follow(now, find), now);
  newest += 2;
  now = await follow(now, find);
  assert.deepEqual([now.list.slice(0, 3).map((one) => one.id), now.lost], [[5002, 5001, 5000], 0]);
  newest += 1500;
  gone = newest - 900;
  now = await follow(now, find);
  assert.deepEqual([now.list[0]?.id, now.lost], [6502, 600]);
});

test("dollars show what is small", () => {
  const text = (value: number, total = value) => dollarsText(value, decimalsFor(each(total)));
  assert.deepEqual([0, 0.0000004, 0.00523, 0.5, 1234.5].map((value) => text(value)),
    ["$0", "$0.0000004", "$0.00523", "$0.500", "$1,234.50"]);
  assert.equal(text(0.001, 20), "<$0.01");
});

test("the bill has the dearest first, and retrieval in its operation", () => {
  const read = { api: "s3", operation: "GetObject", price_class: "read", storage_class: "GLACIER_IR", requests: 2,
    errors: 1, bytes_retrieved: 2048, cost: each(1), retrieval: each(2) };
  const groups = trafficGroups({ buckets: [{ name: "", traffic: each(1), operations: [read] },
    { name: "idle", traffic: each(0), operations: [] }, { name: "dear", traffic: each(3), operations: [read] }],
  } as TrafficBill);
  assert.deepEqual(groups.map((one) => one.name), ["dear", "(no bucket)"]);
  assert.deepEqual(groups[0]?.lines,
    [{ name: "GetObject", dollars: each(3), note: "2 requests, 1 error, read, GLACIER_IR, 2 KiB retrieved" }]);
  const month = monthGroups({ totals: { volumes_month: each(8), snapshots_month: each(9) },
    buckets: [{ name: "empty", month: each(0), storage: [] }], snapshots: { count: 2, bytes: 1 },
    volumes: [{ name: "db", size_bytes: 1, month: each(8), priced_as: {} }] } as unknown as Bill);
  assert.deepEqual(month.map((one) => one.name), ["Snapshots of volumes", "Volumes"]);
});
