// Jobs that the server does for this page. They go on when it is closed; a reload finds them again.
import type { SnapshotJob } from "control-api";
import { control } from "../api/control";
import { reasonOf } from "../api/http";
import { Store } from "../app/store";

export interface Watched { id: number; volume: string; title: string; now: SnapshotJob | null; lost: string }

const place = "strata-jobs";
export const jobs = new Store<Watched[]>([]);
let timer = 0;

function keep(): void {
  const open = jobs.now().filter((one) => !one.now?.ended && !one.lost);
  try {
    sessionStorage.setItem(place, JSON.stringify(open.map(({ id, volume, title }) => ({ id, volume, title }))));
  } catch {
    // Then a reload does not find them.
  }
}

async function look(): Promise<void> {
  timer = 0;
  const next = await Promise.all(jobs.now().map(async (one) => {
    if (one.now?.ended || one.lost) return one;
    try {
      return { ...one, now: await control("POST /v1/snapshots/job", { job: one.id }) };
    } catch (error) {
      return { ...one, lost: reasonOf(error) };
    }
  }));
  // Some may have come meanwhile.
  const newer = jobs.now().filter((one) => !next.some((known) => known.id === one.id));
  jobs.set([...next, ...newer]);
  keep();
  begin();
}

function begin(): void {
  if (timer || !jobs.now().some((one) => !one.now?.ended && !one.lost)) return;
  timer = window.setTimeout(() => void look(), 700);
}

export function watchJob(id: number, volume: string, title: string): void {
  jobs.change((before) => [...before, { id, volume, title, now: null, lost: "" }]);
  keep();
  begin();
}

export function forgetJob(id: number): void {
  jobs.change((before) => before.filter((one) => one.id !== id));
}

export function findJobs(): void {
  if (jobs.now().length > 0) return;
  try {
    const stored = JSON.parse(sessionStorage.getItem(place) ?? "[]") as Omit<Watched, "now" | "lost">[];
    jobs.set(stored.map((one) => ({ ...one, now: null, lost: "" })));
  } catch {
    return;
  }
  begin();
}
