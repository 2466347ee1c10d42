// The server's control API, as strata/control answers it. For administrators.
import { get, post, remove } from "./control_calls";
import { Fault } from "./emulation";

export interface Drive {
  path: string; id: string; in_service: boolean; state: string; joining: boolean; leaving: boolean;
  full: boolean; suspect: boolean; percent: number; capacity_bytes: number; available_bytes: number;
}
export interface Drives { replicas: number; durability: string; drives: Drive[] }

export interface Status {
  version: string; data: string; resident_bytes: number; uptime_ms: number; ready_ms: number;
  durability: string; nbd_tls: string; nbd_socket_encoded?: string;
  memory: { limit_bytes: number; used_bytes: number; requests_bytes: number };
  io: { engine: string; reason: string };
  connections: { http: number; nbd: number };
  listeners: Record<string, string>;
  volumes: Volume[]; warnings: string[];
  events?: { waiting: number; delivered: number; refused: number; dropped: number };
  faults?: Fault[]; object_profiles?: Record<string, string>; clock_offset_seconds?: number;
  store: { replicas: number; write_quorum: number; drives_in_service: number;
    corrupt_found: number; corrupt_healed: number; drives: Drive[] };
}

export interface MeterKind {
  requests: number; errors: number; bytes: number; mean_us: number; p50_us: number; p99_us: number;
}
export interface Volume {
  name: string; id: string; size_bytes: number; allocated_bytes: number; created_ms: number;
  clients: number; writer: string; attachments: string[]; image_path: string; profile: string;
  limits: { iops: number; iops_baseline: number; throughput: number; throughput_baseline: number;
    latency: string };
  layers: string[];
  state: "ok" | "impaired" | "failed" | "missing"; problem?: string;
  device?: { path: string; identity: string };
  iops_credit?: number; bytes_credit?: number; faults?: number;
  meter?: Record<string, MeterKind>;
}

export interface Snapshot {
  name: string; id: string; volume: string; volume_id: string; parent_id: string;
  size_bytes: number; created_ms: number; data_bytes: number; new_bytes: number;
}
export interface Job {
  job: number; what: string; ended: boolean; failed: boolean; message: string;
  done_bytes: number; total_bytes: number;
}
export interface Hydration {
  volume: string; snapshot: string; place: string; absent_bytes: number; total_bytes: number;
}
export interface Diff {
  ranges: { offset: number; length: number }[]; changed_bytes: number; complete: boolean;
}

export interface Worker {
  name: string; purpose: string; state: string; rate: number; rate_is_default: boolean;
  bytes: number; failures: number; reason: string; next_ms: number | null;
  progress: { done: number; total: number; unit: string; findings: number;
    pass_started_ms: number; pass_finished_ms: number; note: string };
}
export interface Scrub {
  worker: Worker; period_ms: number; repaired: number; failed: number;
  verified: { records: number; small_blobs: number; blob_files: number };
  findings: Record<string, number>;
}

export interface Account { id: string; name: string; canonical_id: string; created_ms: number }
export interface User {
  name: string; arn: string; created_ms: number; policies: string[]; groups: string[];
  access_keys: string[];
}
export interface NewKeys { access_key: string; secret: string }
export interface Explanation { allowed: boolean; decision: string; trace: string[] }
export interface MasterKey { name: string; generation: string; generations: number; created_ms: number }
export interface Receipt {
  bucket: string; key: string; etag: string; size_bytes: number; good: boolean; error: string;
  durability: string;
  copies: { drive: string; drive_id: string; row: string; data: string; error: string;
    flushed?: boolean; verified_ms: number }[];
}
export interface BucketAccess { name: string; region: string; created_ms: number; access: string }
export type Limits = {
  profile?: string; iops?: number; throughput?: number; latency?: string; layers?: string[];
};

const part = encodeURIComponent;

export const control = {
  status: () => get<Status>("/status"),

  drives: () => get<Drives>("/drives"),
  drive: (action: string, given: { path?: string; drive?: string }) =>
    post<Drives>("/drives", { action, ...given }),

  volumes: async () => (await get<{ volumes: Volume[] }>("/volumes")).volumes,
  volume: (name: string) => get<Volume>("/volumes/" + part(name)),
  createVolume: (name: string, size: number, more: Limits & { on?: "ceph" }) =>
    post<Volume>("/volumes", { name, size_bytes: size, ...more }),
  volumeOfDevice: (name: string, device: string, adopt: boolean, limits: Limits) =>
    post<Volume>("/volumes", { name, device, adopt, ...limits }),
  actOnVolume: (name: string, action: "set" | "resize" | "rename", body: object) =>
    post<Volume>(`/volumes/${part(name)}/${action}`, body),
  checkVolume: (name: string, repair: boolean, read: boolean) =>
    post<{ clean: boolean; findings: { what: string; repaired: boolean }[] }>(
      `/volumes/${part(name)}/fsck`, { repair, read }),
  deleteVolume: (name: string) => remove("/volumes/" + part(name)),

  snapshots: async () =>
    (await post<{ snapshots: Snapshot[] }>("/snapshots", { action: "list" })).snapshots,
  createSnapshot: (volume: string, name: string) =>
    post<{ job: number }>("/snapshots", { action: "create", volume, name }),
  snapshot: <T>(action: string, given: object) => post<T>("/snapshots", { action, ...given }),
  job: (job: number) => post<Job>("/snapshots", { action: "job", job }),

  workers: async () => (await get<{ workers: Worker[] }>("/workers")).workers,
  worker: (name: string, action: string, rate?: number) =>
    post<Worker>("/workers/" + part(name), { action, rate }),
  scrub: () => get<Scrub>("/scrub"),
  beginScrub: () => post<Scrub>("/scrub", {}),

  accounts: async () => (await get<{ accounts: Account[] }>("/accounts")).accounts,
  createAccount: (name: string) => post<Account & NewKeys>("/accounts", { name }),
  deleteAccount: (name: string) => remove("/accounts/" + part(name)),
  users: async (account: string) =>
    (await get<{ users: User[] }>("/users/" + part(account))).users,
  createUser: (account: string, name: string, policies: string[]) =>
    post<User & NewKeys>("/users/" + part(account), { name, policies }),
  deleteUser: (account: string, name: string) => remove(`/users/${part(account)}/${part(name)}`),
  explain: (question: object) => post<Explanation>("/explain-access", question),

  keys: async () => (await get<{ keys: MasterKey[] }>("/keys")).keys,
  key: (action: "create" | "rotate", name: string) => post<MasterKey>("/keys", { action, name }),
  verify: async (bucket: string, key: string) =>
    (await post<{ objects: Receipt[] }>("/verify", { bucket, key })).objects[0],
  bucketAccess: async () => (await get<{ buckets: BucketAccess[] }>("/buckets")).buckets,
  openBucket: (name: string, access: string) => post<object>(`/buckets/${part(name)}/access`, { access }),
};
