// The order of lists, the layout of JSON, and a bucket's notification rules.
import { assert, test } from "./check";
import { readTree, writeTree } from "../src/api/xml";
import { ruleOf, treeOf } from "../src/buckets/notification_rules";
import { entryColumns, orderEntries } from "../src/objects/folder_order";
import { summaryOf } from "../src/queues/summary";
import { period } from "../src/ui/format";
import { layOutJson } from "../src/ui/json";
import { parseOrder } from "../src/ui/order";

test("folders come first in every order", () => {
  const entry = (key: string, size: number) => ({ key, folder: key.endsWith("/"), size, modified: "", storage: "" });
  const listed = [entry("a", 10), entry("b/", 0), entry("c", 9), entry("d/", 0), entry("e", 100)];
  const keys = (sort: string | null) =>
    orderEntries(listed, parseOrder(sort, entryColumns, "name")).map((one) => one.key).join(" ");
  assert.equal(keys(null), "b/ d/ a c e");
  assert.equal(keys("-name"), "d/ b/ e c a");
  assert.equal(keys("size"), "b/ d/ c a e");
  assert.equal(keys("-size"), "b/ d/ e a c");
  assert.equal(keys("constructor"), "b/ d/ a c e");
});

test("JSON is laid out as JSON.stringify does it", () => {
  for (const value of [{}, [], [[], {}], { a: [1, { b: null }, []], "c,{": 'say "a:b" \\', d: {}, e: -1.5e-7 }]) {
    assert.equal(layOutJson(JSON.stringify(value)), JSON.stringify(value, null, 2));
    assert.equal(layOutJson(JSON.stringify(value, null, "\t") + "\r\n"), JSON.stringify(value, null, 2));
  }
});

test("laying out JSON changes only white space", () => {
  assert.equal(layOutJson('{"id":12345678901234567890,"2":1.10,"1":"\\u00e4","1":1e999}'),
               '{\n  "id": 12345678901234567890,\n  "2": 1.10,\n  "1": "\\u00e4",\n  "1": 1e999\n}');
});

test("the beginning of JSON is laid out, and other text is not", () => {
  assert.equal(layOutJson('[{"a":"cut he', false), '[\n  {\n    "a": "cut he');
  assert.equal(layOutJson("[1,fal", false), "[\n  1,\n  fal");
  for (const text of ["", "12", "[INFO] started", '{"a":1}\n{"a":2}', "[1] [2]", "[".repeat(100_000)]) {
    assert.equal(layOutJson(text), undefined, text.slice(0, 20));
    assert.equal(layOutJson(text, false), undefined, text.slice(0, 20));
  }
  assert.equal(layOutJson('{"a":1'), undefined);
});

test("filters are URL-encoded for queues and topics, and not for webhooks", () => {
  for (const [destination, element, written] of [
    ["arn:aws:sqs:us-east-1:1:q", "QueueConfiguration", "a%20b%2B/"],
    ["arn:aws:sns:us-east-1:1:t", "TopicConfiguration", "a%20b%2B/"],
    ["arn:minio:sqs::hook:webhook", "QueueConfiguration", "a b+/"],
  ] as const) {
    const rule = { id: "one", destination, events: ["s3:ObjectCreated:*"], prefix: "a b+/", suffix: "" };
    const text = writeTree(treeOf(rule));
    assert(text.startsWith(`<${element}>`) && text.includes(`<Value>${written}</Value>`), text);
    const tree = readTree(text);
    assert.deepEqual(tree && ruleOf(tree), rule);
  }
});

test("a message's line names a bucket's event, or is the beginning of the body", () => {
  const event = { Records: [{ eventName: "ObjectCreated:Put", s3: { bucket: { name: "b" }, object: { key: "a+%2B" } } }] };
  assert.equal(summaryOf(JSON.stringify(event)), "ObjectCreated:Put b/a +");
  assert.equal(summaryOf('{"Records":\n[]}'), '{"Records": []}');
});

test("a period is exact", () => {
  assert.deepEqual([0, 90, 86_400, 2 * 86_400 + 3605].map(period), ["0 s", "1 min 30 s", "1 day", "2 days 1 h 5 s"]);
});
