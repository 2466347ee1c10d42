// Places of the page. Everything has an address after the #, which a browser leaves as it is:
// in a path it would fold names such as "..".
import { useMemo, useSyncExternalStore } from "react";

export interface Route {
  parts: string[];
  query: URLSearchParams;
}

export function parseRoute(hash: string): Route {
  const text = hash.replace(/^#\/?/, "");
  const mark = text.indexOf("?");
  const path = mark < 0 ? text : text.slice(0, mark);
  const parts = path.split("/").map((one) => {
    try {
      return decodeURIComponent(one);
    } catch {
      return one;
    }
  });
  return { parts, query: new URLSearchParams(mark < 0 ? "" : text.slice(mark + 1)) };
}

export type Given = Record<string, string | undefined>;
export function address(parts: string[], query: Given = {}): string {
  const given = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) given.set(name, value);
  const tail = given.toString();
  return "#/" + parts.map(encodeURIComponent).join("/") + (tail ? "?" + tail : "");
}

// The same page with some of its parameters changed; undefined removes one.
export function withQuery(route: Route, changes: Given): string {
  return address(route.parts, { ...Object.fromEntries(route.query), ...changes });
}

// A prefix keeps its slashes, so that the address can be read.
export function bucketAddress(bucket: string, prefix = "", query: Given = {}): string {
  return address(["buckets", bucket, ...(prefix ? prefix.split("/") : [])], query);
}

export function go(to: string, instead = false): void {
  if (instead) location.replace(to);
  else location.hash = to;
}

function subscribe(run: () => void): () => void {
  window.addEventListener("hashchange", run);
  return () => window.removeEventListener("hashchange", run);
}

export function useRoute(): Route {
  const hash = useSyncExternalStore(subscribe, () => location.hash);
  return useMemo(() => parseRoute(hash), [hash]);
}
