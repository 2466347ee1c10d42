// What the panel shows: an object, or one version of it. Its actions and the keyboard's all take it from here.
import { Failure } from "../api/http";
import { headObject, ObjectHead } from "../api/objects";
import { Loaded, useLoad } from "../app/load";
import { useRoute } from "../app/route";

export interface Target {
  bucket: string;
  name: string;
  version: string | undefined; // undefined: the object, whichever version is its latest
}

export interface Shown extends Target { head: ObjectHead }

export interface Found {
  // "version": one of which the key may not learn whether it is the latest.
  kind: "latest" | "old" | "version" | "marker" | "missing";
  head?: ObjectHead;
}

export interface Opened extends Loaded<Found | undefined> { target: Target }

const hasStatus = (error: unknown, status: number) => error instanceof Failure && error.status === status;

async function kindOf({ bucket, name, version }: Target, signal?: AbortSignal): Promise<Found["kind"]> {
  if (!version) return "latest";
  try {
    return ((await headObject(bucket, name, undefined, signal)).version ?? "null") === version ? "latest" : "old";
  } catch (error) {
    return hasStatus(error, 404) ? "old" : "version";
  }
}

async function lookAt(target: Target, signal?: AbortSignal): Promise<Found> {
  try {
    const head = await headObject(target.bucket, target.name, target.version, signal);
    return { head, kind: await kindOf(target, signal) };
  } catch (error) {
    if (hasStatus(error, 404)) return { kind: "missing" };
    if (hasStatus(error, 405)) return { kind: "marker" };
    throw error;
  }
}

// Undefined while the address names no object.
export function useOpened(bucket: string): Opened | undefined {
  const { query } = useRoute();
  const name = query.get("object");
  const target = name ? { bucket, name, version: query.get("version") || undefined } : undefined;
  const loaded = useLoad(async (signal) => target && lookAt(target, signal), [target]);
  return target && { ...loaded, data: loaded.error ? undefined : loaded.data, target };
}

export const identityOf = (head: ObjectHead) => `${head.version ?? "null"} ${head.etag} ${head.modified}`;

export const changedSince = () => new Error("This object has changed since it was shown. Open it again.");

// Another client may have replaced the object, or its version "null". Naming the version in the action would be
// exact, but needs permissions that many users of the object lack.
export async function checkFound(target: Target, before: Found | undefined): Promise<void> {
  if (!before) return;
  const state = ({ kind, head }: Found) => (head ? identityOf(head) : kind);
  if (state(await lookAt(target)) !== state(before)) throw changedSince();
}

export const checkUnchanged = (shown: Shown) => checkFound(shown, { kind: "version", head: shown.head });
