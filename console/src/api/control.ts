// Calls the server's control API, for administrators. Its types are generated: see the README.
import type { Routes } from "control-api";
import { callJson } from "./http";

export type RequestOf<R extends keyof Routes> = Routes[R]["request"];

// The route's parameters are taken from the request, and its other members are the body.
export function control<R extends keyof Routes>(
  route: R, ...[request]: {} extends RequestOf<R> ? [RequestOf<R>?] : [RequestOf<R>]
): Promise<Routes[R]["response"]> {
  const [method, pattern = ""] = route.split(" ");
  const body: Record<string, unknown> = { ...request as object };
  const path = pattern.replace(/{(\w+)}/g, (_, name: string) => {
    const value = String(body[name]);
    delete body[name];
    return encodeURIComponent(value);
  });
  return callJson("/console/control" + path, method === "GET" ? {}
    : { method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
}

export const listAccounts = async () => (await control("GET /v1/accounts")).accounts;
export const listBucketAccess = async () => (await control("GET /v1/buckets")).buckets;
export const listSnapshots = async () => (await control("POST /v1/snapshots/list")).snapshots;
export const listUsers = async (account: string) => (await control("GET /v1/users/{account}", { account })).users;
