// Follows the server's trace of requests, and filters what has come.
import type { JournalMatches, JournalRecord } from "control-api";
import { address } from "../app/route";
import { apiName } from "../ui/api_names";

export const keptMost = 1000;

export interface Followed {
  list: JournalRecord[]; // the newest first
  last: number | null; // the newest id that was asked for
  lost: number; // requests that came between two looks and were never in the list
}
export const notFollowed: Followed = { list: [], last: null, lost: 0 };

// The server gives its oldest records first, so its end is asked for before them.
export async function follow(before: Followed,
                             find: (after: number, limit: number) => Promise<JournalMatches>): Promise<Followed> {
  const newest = (await find(Number.MAX_SAFE_INTEGER, 0)).last_id;
  if (newest === before.last) return before;
  const after = Math.max(before.last ?? 0, newest - keptMost);
  const found = await find(after, keptMost);
  return {
    list: [...found.requests.reverse(), ...before.list].slice(0, keptMost), last: found.last_id,
    lost: before.last === null ? 0 : before.lost + after - before.last + found.lost,
  };
}

export function traceAddress(filter: string): string {
  return address(["server", "trace"], { filter: filter || undefined });
}

function fits(one: JournalRecord, word: string, line: string): boolean {
  const [, name, value = ""] = /^(rule|bucket|key|is):(.*)$/.exec(word) ?? [];
  if (name === "rule") return value ? one.rule.toLowerCase() === value : one.rule !== "";
  if (name === "bucket") return value ? one.bucket.toLowerCase() === value : one.bucket !== "";
  if (name === "key") return one.key !== "" && one.key.toLowerCase().startsWith(value);
  if (name === "is") return value === "held" ? one.held_us > 0 : value === "reset" && one.status === 0;
  if (/^[1-5]xx$/.test(word) && String(one.status)[0] === word[0]) return true;
  return (/^[1-5]\d\d$/.test(word) && String(one.status) === word) || line.includes(word);
}

// Every word has to be somewhere in the line; a status such as 4xx means all of them.
// rule:ID, bucket:NAME, key:PREFIX, is:held and is:reset look at one member.
export function matches(one: JournalRecord, filter: string): boolean {
  const line = [one.method, one.path, one.bucket, one.key, one.operation, one.access_key, one.api, apiName(one.api),
    one.caller, one.error, one.rule.startsWith("profile:") ? one.rule : "", one.status ? "" : "reset"].join(" ").toLowerCase();
  return filter.toLowerCase().split(/\s+/).filter(Boolean).every((word) => fits(one, word, line));
}

// The filter with the word, or without it if it has it.
export function toggled(filter: string, word: string): string {
  const words = filter.split(/\s+/).filter(Boolean);
  return (words.includes(word) ? words.filter((one) => one !== word) : [...words, word]).join(" ");
}
