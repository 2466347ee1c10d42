// Charts' numbers out of /metrics.
import { assert, test } from "./check";
import { histogram, parseMetrics, quantile, sum } from "../src/api/metrics";
import { niceTop } from "../src/ui/chart";
import { shareDone } from "../src/compare/page";
import { attachLines, shellWord } from "../src/volumes/attach";
import { limitsOf, emptyDraft } from "../src/volumes/limits";
import type { ServerStatus } from "control-api";

test("lines with labels and without", () => {
  const samples = parseMetrics('# HELP x y\nx{a="1",b="q\\"\\\\"} 2\nx{a="2",b=""} 3\nplain 4.5e-3\nbroken\n');
  assert.deepEqual(samples[0], { name: "x", labels: { a: "1", b: 'q"\\' }, value: 2 });
  assert.equal(sum(samples, "x"), 5);
  assert.equal(sum(samples, "x", (labels) => labels["a"] === "2"), 3);
  assert.equal(sum(samples, "plain"), 0.0045);
  assert.equal(parseMetrics("x 1\ny 2", (name) => name === "y").length, 1);
});

test("latency between two readings", () => {
  const read = (a: number, b: number, c: number) => histogram(
    parseMetrics(`t_bucket{le="0.001"} ${a}\nt_bucket{le="0.002"} ${b}\nt_bucket{le="+Inf"} ${c}`), "t",
      () => true);
  assert.equal(quantile(read(5, 5, 5), read(5, 5, 5), 0.5), null);
  assert.equal(quantile(read(5, 5, 5), read(5, 15, 15), 0.5), 0.0015);
  assert.equal(quantile(read(0, 0, 0), read(0, 0, 4), 0.5), 0.002);
});

test("lines to paste survive a shell", () => {
  assert.equal(shellWord("/srv/strata-data"), "/srv/strata-data");
  assert.equal(shellWord("it's $(x)"), "'it'\\''s $(x)'");
  const status = { data: "x", listeners: { nbd: "127.0.0.1:10809",
    nbd_socket: "/srv/my data/nbd.sock" } } as unknown as ServerStatus;
  const lines = attachLines("db", status);
  assert.equal(lines.here[0], "strata volume attach db --data '/srv/my data'");
  assert.equal(lines.far[0], "nbd-client 127.0.0.1 10809 -N db -b 512 -C 4 /dev/nbd0");
});

test("limits of a volume", () => {
  assert.deepEqual(limitsOf({ ...emptyDraft, iops: "500", throughput: "20M" }),
    { profile: "local", iops: 500, throughput: 20 * 2 ** 20 });
  assert.throws(() => limitsOf({ ...emptyDraft, throughput: "fast" }), /such as 200M/);
});

test("how far a comparison is", () => {
  assert.equal(shareDone(["[17:11:52] filling", "[17:11:54] [25/100, about 9 s left] uploads", "making 128 objects"]), 0.25);
  assert.equal(shareDone(["[17:11:52] filling"]), null);
});

test("the top of a chart is a round number", () => {
  for (const [value, top] of [[0.0004, 0.0005], [0.9, 1], [1, 1], [7, 10], [399, 500], [501, 1000], [12000, 20000]] as const) {
    assert(Math.abs(niceTop(value, false) / top - 1) < 1e-9, `${value}: ${niceTop(value, false)}`);
  }
  assert.equal(niceTop(6.2 * 2 ** 20, true), 10 * 2 ** 20);
  assert.equal(niceTop(1000, true), 1024);
});
