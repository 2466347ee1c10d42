import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { S3Client } from "@aws-sdk/client-s3";
import { claim } from "./claim.mjs";

/** Calls Strata's HTTP API for tests. */
async function control(method, path, body) {
  const url = process.env.STRATA_CONTROL_URL;
  assert.ok(url, "run: strata exec --buckets jobs -- npm test");
  const response = await fetch(url + path, { method, body: JSON.stringify(body) });
  const result = await response.json();
  assert.ok(response.ok, result.error?.message);
  return result;
}

const s3 = new S3Client();

beforeEach(() => control("POST", "/reset"));

test("the first worker gets the job", async () => {
  assert.equal(await claim(s3, "job-1", "ann"), true);
  assert.equal(await claim(s3, "job-1", "bob"), false);
});

test("a claim survives a lost response", async () => {
  const rule = await control("POST", "/faults", { effect: "lost-answer", operation: "PutObject", times: 1 });

  assert.equal(await claim(s3, "job-1", "bob"), true);

  assert.equal((await control("GET", `/faults/${rule.id}`)).hits, 1);
});
