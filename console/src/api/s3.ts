// S3 calls through the console's own address. The server signs them with the session's key.
import { call, Call, Failure, sentence } from "./http";
import { all, branch, find, leaf, readTree, textAt, Tree, writeTree } from "./xml";
import { crc32Header } from "./crc32";

export type Query = Record<string, string | number | undefined>;

// The path goes in the query: a browser would fold ".." in an address.
export function s3Address(bucket: string, key = "", query: Query = {}): string {
  const path = "/" + bucket + (key ? "/" + key : "");
  let out = "/console/s3?strata-path=" + encodeURIComponent(path);
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined) out += `&${name}=${encodeURIComponent(String(value))}`;
  }
  return out;
}

export interface S3Call extends Call {
  query?: Query;
}

// A browser adds a Cache-Control of its own to a request that has none, and S3 would store it with the object.
export function s3Headers(given: Record<string, string> = {}): Record<string, string> {
  return { "cache-control": "", ...given };
}

export function s3(bucket: string, key = "", given: S3Call = {}): Promise<Response> {
  return call(s3Address(bucket, key, given.query), { ...given, headers: s3Headers(given.headers) });
}

async function treeFrom(bucket: string, key: string, given: S3Call): Promise<Tree> {
  const tree = readTree(await (await s3(bucket, key, given)).text());
  if (!tree) throw new Error("The server's response could not be read.");
  return tree;
}

export function s3Tree(bucket: string, key: string, query: Query, signal?: AbortSignal) {
  return treeFrom(bucket, key, { query, signal });
}

// A document such as a bucket's CORS rules, with the checksum that S3 asks for.
export async function putText(bucket: string, key: string, query: Query, text: string,
                              headers: Record<string, string> = {}): Promise<Response> {
  const type = text.startsWith("{") ? "application/json" : "application/xml";
  return s3(bucket, key, {
    method: "PUT", query, body: text,
    headers: { "Content-Type": type, "x-amz-checksum-crc32": crc32Header(text), ...headers },
  });
}

export interface Bucket {
  name: string;
  created: string;
}

export async function listBuckets(): Promise<Bucket[]> {
  const out: Bucket[] = [];
  let token: string | undefined;
  do {
    const tree = await s3Tree("", "", { "continuation-token": token, "max-buckets": 1000 });
    for (const one of all(find(tree, "Buckets"), "Bucket")) {
      out.push({ name: textAt(one, "Name"), created: textAt(one, "CreationDate") });
    }
    token = textAt(tree, "ContinuationToken") || undefined;
  } while (token);
  return out;
}

export async function createBucket(name: string, lock: boolean): Promise<void> {
  await s3(name, "", {
    method: "PUT", headers: lock ? { "x-amz-bucket-object-lock-enabled": "true" } : {},
  });
}

// A name out of a listing that was asked for with encoding-type=url.
export function decodeName(text: string): string {
  return decodeURIComponent(text.replace(/\+/g, "%20"));
}

// An object, or a folder with all below it. An object's key can end in a slash too.
export interface Item {
  key: string;
  folder: boolean;
}

export interface Entry extends Item {
  size: number;
  modified: string;
  storage: string;
}

export interface Page {
  entries: Entry[];
  next: string | undefined;
}

// With the delimiter "" everything below the prefix, else one level of it.
export async function listPage(bucket: string, prefix: string, delimiter: string,
                               next: string | undefined, signal?: AbortSignal): Promise<Page> {
  const tree = await s3Tree(bucket, "", {
    "list-type": 2, "encoding-type": "url", "max-keys": 1000, prefix,
    delimiter: delimiter || undefined, "continuation-token": next,
  }, signal);
  const entries: Entry[] = [];
  for (const one of tree.items) {
    if (one.name === "CommonPrefixes") {
      const key = decodeName(textAt(one, "Prefix"));
      entries.push({ key, folder: true, size: 0, modified: "", storage: "" });
    } else if (one.name === "Contents") {
      entries.push({
        key: decodeName(textAt(one, "Key")), folder: false, size: Number(textAt(one, "Size")),
        modified: textAt(one, "LastModified"), storage: textAt(one, "StorageClass"),
      });
    }
  }
  // Prefixes and objects come apart from each other, and each in order.
  entries.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
  return { entries, next: textAt(tree, "NextContinuationToken") || undefined };
}

export interface Version {
  key: string;
  id: string;
  latest: boolean;
  marker: boolean;
  etag: string;
  size: number;
  modified: string;
}

export interface VersionPage {
  versions: Version[];
  next: Query | undefined;
}

export async function listVersions(bucket: string, prefix: string, next?: Query,
                                   signal?: AbortSignal): Promise<VersionPage> {
  const tree = await s3Tree(
    bucket, "", { versions: "", "encoding-type": "url", prefix, ...next }, signal);
  const versions = tree.items
    .filter((one) => one.name === "Version" || one.name === "DeleteMarker")
    .map((one) => ({
      key: decodeName(textAt(one, "Key")), id: textAt(one, "VersionId"),
      latest: textAt(one, "IsLatest") === "true", marker: one.name === "DeleteMarker", etag: textAt(one, "ETag"),
      size: Number(textAt(one, "Size")), modified: textAt(one, "LastModified"),
    }));
  const more = textAt(tree, "IsTruncated") === "true";
  return {
    versions,
    next: more ? {
      "key-marker": decodeName(textAt(tree, "NextKeyMarker")),
      "version-id-marker": textAt(tree, "NextVersionIdMarker") || undefined,
    } : undefined,
  };
}

// Newest first. Versions of this very name come first in a listing: other names that begin so follow it.
export async function versionsOf(bucket: string, name: string, signal?: AbortSignal): Promise<Version[]> {
  const out: Version[] = [];
  let next: Query | undefined;
  do {
    const page: VersionPage = await listVersions(bucket, name, next, signal);
    const own = page.versions.filter((one) => one.key === name);
    out.push(...own);
    next = own.length === page.versions.length ? page.next : undefined;
  } while (next);
  return out;
}

// "unknown": the key may not ask.
export type Versioning = "Enabled" | "Suspended" | "never" | "unknown";

export async function readVersioning(bucket: string): Promise<Versioning> {
  try {
    return (textAt(await s3Tree(bucket, "", { versioning: "" }), "Status") || "never") as Versioning;
  } catch (error) {
    if (error instanceof Failure && error.status === 403) return "unknown";
    throw error;
  }
}

export interface Doomed {
  key: string;
  id?: string;
}

// XML cannot hold these characters, so such keys are deleted one by one.
const beyondXml = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/;

export const deletesMost = 1000; // of one request

export interface Refusal { key: string; reason: string }

// At most `deletesMost`. Returns those that stayed.
export async function deleteSome(bucket: string, doomed: Doomed[]): Promise<Refusal[]> {
  const failed: Refusal[] = [];
  for (const one of doomed.filter((each) => beyondXml.test(each.key))) {
    await s3(bucket, one.key, { method: "DELETE", query: { versionId: one.id } }).catch((error: unknown) => {
      if (!(error instanceof Failure) || error.status !== 403) throw error;
      failed.push({ key: one.key, reason: error.message });
    });
  }
  const plain = doomed.filter((each) => !beyondXml.test(each.key));
  if (plain.length === 0) return failed;
  const text = writeTree(branch("Delete", leaf("Quiet", true), ...plain.map((one) =>
    branch("Object", leaf("Key", one.key), one.id ? leaf("VersionId", one.id) : null))));
  const tree = await treeFrom(bucket, "", {
    method: "POST", query: { delete: "" }, body: text,
    headers: { "Content-Type": "application/xml", "x-amz-checksum-crc32": crc32Header(text) },
  });
  for (const one of all(tree, "Error")) {
    failed.push({ key: textAt(one, "Key"), reason: sentence(textAt(one, "Message") || textAt(one, "Code")) });
  }
  return failed;
}
