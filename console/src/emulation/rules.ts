// Fault rules and profiles in words, and the rule that a form asks for.
import type { FaultInfo, ProfileList, ServerStatus } from "control-api";
import { RequestOf } from "../api/control";
import { bytes, count, latency, period, plural } from "../ui/format";

export const everyBucket = "*";

export type Setting = "error" | "status" | "delay" | "p99" | "bytes" | "entries";
export const effects: Record<string, { text: string; takes: Setting[] }> = {
  "error": { text: "respond with an error", takes: ["error", "status", "bytes"] },
  "delay": { text: "respond later", takes: ["delay", "p99"] },
  "stall": { text: "hang until the client gives up", takes: ["delay", "bytes"] },
  "reset": { text: "reset the connection", takes: ["bytes"] },
  "lost-answer": { text: "do it, then lose the response", takes: ["error", "status"] },
  "cut": { text: "end the body early", takes: ["bytes"] },
  "corrupt": { text: "change one bit of the body", takes: ["bytes"] },
  "error-in-200": { text: "an error inside status 200", takes: ["error", "status"] },
  "partial": { text: "fail some keys of a batch", takes: ["error", "status"] },
  "short-page": { text: "fewer entries in a listing", takes: ["entries"] },
  "empty-page": { text: "an empty page in a listing", takes: [] },
  "duplicate": { text: "deliver a bucket's event twice", takes: [] },
  "reorder": { text: "let the next event go first", takes: ["delay"] },
};

const patterns = ["api", "operation", "bucket", "key", "caller", "region"] as const;
const odds = ["probability", "seed", "after", "times"] as const;
export type Field = Setting | typeof patterns[number] | typeof odds[number];
export type Draft = { effect: string } & Partial<Record<Field, string>>;

// Leaves out what is empty, and what was typed for another effect. The server checks the rest.
export function ruleOf(draft: Draft): RequestOf<"POST /v1/faults"> {
  const rule: RequestOf<"POST /v1/faults"> = { effect: draft.effect as FaultInfo["effect"] };
  for (const name of [...patterns, ...odds, ...effects[draft.effect]?.takes ?? []]) {
    // A key may begin or end with a space.
    const value = name === "key" ? draft.key : draft[name]?.trim();
    if (value) rule[name] = value;
  }
  return rule;
}

export function patternsOf(one: FaultInfo): [string, string][] {
  return patterns.flatMap((name): [string, string][] => {
    const value = one[name];
    return value ? [[name, value]] : [];
  });
}

const ofMs = (ms: number) => latency(ms / 1000);
const listed = (parts: unknown[]) => parts.filter(Boolean).join(", ");

export function settingsText(one: FaultInfo): string {
  return listed([
    [one.status, one.error].filter(Boolean).join(" "),
    one.delay && ofMs(one.delay), one.p99 && `p99 ${ofMs(one.p99)}`,
    one.bytes !== undefined && `at ${bytes(one.bytes)}`,
    one.entries && plural(one.entries, "entry", "entries"),
  ]);
}

export function oddsText(one: FaultInfo): string {
  return listed([
    one.probability !== undefined && `${Number((one.probability * 100).toFixed(4))}%`,
    one.after && `after ${count(one.after)}`, one.times && plural(one.times, "time"),
    one.seed !== undefined && `seed ${one.seed}`,
  ]) || "always";
}

export function isUsedUp(one: FaultInfo): boolean {
  return one.times !== undefined && one.hits >= one.times;
}

export function profileText(name: string, profile: ProfileList["profiles"][string] | undefined): string {
  if (name === "none") return "as fast as the server";
  const times = profile?.first_byte_ms ?? {};
  return listed(["read", "write"].map((kind) => {
    const median = (times[kind] ?? times["*"])?.median;
    return median && `${kind}s ${typeof median === "string" ? median : ofMs(median)}`;
  }));
}

type Emulated = Pick<ServerStatus, "faults" | "object_profiles" | "clock_offset_seconds">;
export function inForce(status: Emulated): { text: string; to: string }[] {
  const lines = [];
  const active = status.faults.filter((one) => !isUsedUp(one)).length;
  if (active) {
    lines.push({ text: `${plural(active, "fault rule is", "fault rules are")} active`, to: "#/emulation" });
  }
  const { [everyBucket]: all, ...own } = status.object_profiles;
  const names = Object.values(own);
  const slowed = names.filter((one) => one !== "none").length;
  const profiles = all ? `Buckets have the profile ${all}${names.length ? `, except ${count(names.length)}` : ""}`
    : slowed ? `${plural(slowed, "bucket has", "buckets have")} a profile` : "";
  if (profiles) lines.push({ text: profiles, to: "#/emulation/profiles" });
  const ahead = status.clock_offset_seconds;
  if (ahead) lines.push({ text: `The clock is ${period(ahead)} ahead`, to: "#/emulation/clock" });
  return lines;
}
