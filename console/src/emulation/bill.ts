// The server's bill as groups of lines, the dearest first, and dollars as people read them.
import type { Bill, Dollars, OperationCost, TrafficBill } from "control-api";
import { apiName } from "../ui/api_names";
import { bytes, plural } from "../ui/format";

export const clouds = ["aws", "gcp", "azure"] as const;

export interface Line { name: string; note: string; dollars: Dollars; unpriced?: boolean }
export interface Group { name: string; dollars: Dollars; lines: Line[] }

const most = (dollars: Dollars) => Math.max(...clouds.map((cloud) => dollars[cloud]));
const dearestFirst = <T extends { dollars: Dollars }>(list: T[]) =>
  list.sort((one, other) => most(other.dollars) - most(one.dollars));
const noted = (parts: unknown[]) => parts.filter(Boolean).join(", ");
const unlessStandard = (storageClass: string) => storageClass !== "STANDARD" && storageClass;

// All figures of a table have the same decimals: cents, or three digits of a total below a dollar.
export function decimalsFor(total: Dollars): number {
  const top = most(total);
  return top > 0 ? Math.min(7, Math.max(2, 2 - Math.floor(Math.log10(top)))) : 2;
}

export function dollarsText(value: number, decimals: number): string {
  if (value === 0) return "$0";
  const least = 10 ** -decimals;
  const digits = { minimumFractionDigits: decimals, maximumFractionDigits: decimals };
  return `${value < least / 2 ? "<" : ""}$${Math.max(value, least).toLocaleString("en", digits)}`;
}

function operationLine(one: OperationCost): Line {
  const dollars = { ...one.cost };
  for (const cloud of clouds) dollars[cloud] += one.retrieval[cloud];
  return {
    name: `${one.api === "s3" ? "" : apiName(one.api)} ${one.operation || "unknown"}`.trim(), dollars,
    ...one.price_class === "not_priced" && { unpriced: true },
    note: noted([plural(one.requests, "request"), one.errors && plural(one.errors, "error"),
      one.price_class.replace("_", " "), unlessStandard(one.storage_class),
      most(one.retrieval) > 0 && `${bytes(one.bytes_retrieved)} retrieved`]),
  };
}

export function trafficGroups(bill: TrafficBill): Group[] {
  return dearestFirst(bill.buckets.filter((one) => one.operations.length).map((one) => ({
    name: one.name || "(no bucket)", dollars: one.traffic, lines: dearestFirst(one.operations.map(operationLine)),
  })));
}

export function monthGroups(bill: Bill): Group[] {
  const groups: Group[] = bill.buckets.filter((one) => one.storage.length).map((bucket) => ({
    name: bucket.name, dollars: bucket.month,
    lines: dearestFirst(bucket.storage.map((one) => ({
      name: one.kind.replace("_", " "), dollars: one.month,
      note: noted([plural(one.objects, one.kind === "unfinished_parts" ? "part" : "object"), bytes(one.bytes),
        unlessStandard(one.storage_class)]),
    }))),
  }));
  if (bill.volumes.length) {
    groups.push({ name: "Volumes", dollars: bill.totals.volumes_month, lines: dearestFirst(bill.volumes.map((one) => ({
      name: one.name, dollars: one.month,
      note: `${bytes(one.size_bytes)}, as ${clouds.map((cloud) => one.priced_as[cloud]).join(" / ")}`,
    }))) });
  }
  if (bill.snapshots.count) {
    const dollars = bill.totals.snapshots_month;
    groups.push({ name: "Snapshots of volumes", dollars,
      lines: [{ name: plural(bill.snapshots.count, "snapshot"), note: bytes(bill.snapshots.bytes), dollars }] });
  }
  return dearestFirst(groups);
}
