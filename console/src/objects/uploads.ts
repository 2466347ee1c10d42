// All uploads of this page. They go on while somebody moves about.
import { reasonOf } from "../api/http";
import { Store } from "../app/store";
import { Slots } from "./slots";
import { Upload } from "./upload";
import { visibleName } from "../ui/format";
import { tell } from "../ui/parts";

const filesAtOnce = 4;
const slots = new Slots(4);
let lastId = 0;

export const uploads: Upload[] = [];
// Changes at most a few times a second, however many requests report.
export const uploadsChanged = new Store(0);
let due = 0;
function changed(): void {
  if (due) return;
  due = window.setTimeout(() => {
    due = 0;
    uploadsChanged.change((turn) => turn + 1);
  }, 300);
}

type Finished = (upload: Upload) => void;
const listeners = new Set<Finished>();
export function whenUploaded(run: Finished): () => void {
  listeners.add(run);
  return () => listeners.delete(run);
}

function begin(): void {
  let running = uploads.filter((one) => one.state === "running").length;
  for (const one of uploads) {
    if (running >= filesAtOnce) return;
    if (one.state !== "waiting") continue;
    ++running;
    void one.run().then(() => {
      if (one.state === "done") for (const run of listeners) run(one);
      begin();
    });
  }
}

export interface Dropped { path: string; file: File }

export function addUploads(bucket: string, folder: string, files: Dropped[]): void {
  for (const { path, file } of files) {
    uploads.push(new Upload(++lastId, bucket, folder + path, file, slots, changed));
  }
  changed();
  begin();
}

export const isOpen = (one: Upload) => one.state === "running" || one.state === "waiting";

export function pause(some: Upload[]): void {
  for (const one of some) one.pause();
}

// Goes on: after a pause, a failure, or the word that an object may be replaced.
export function resume(some: Upload[], replace = false): void {
  for (const one of some) {
    if (isOpen(one) || one.state === "done" || one.state === "stopped") continue;
    if (replace) one.replace = true;
    one.again();
  }
  begin();
}

export function cancel(some: Upload[]): void {
  for (const one of some.filter((each) => each.state !== "done")) {
    one.cancel().catch((error: unknown) =>
      tell(`The parts of ${visibleName(one.key)} could not be removed. ${reasonOf(error)}`, "error"));
  }
  begin();
}

export function clearEnded(): void {
  const left = uploads.filter((one) => one.state !== "done" && one.state !== "stopped");
  uploads.splice(0, uploads.length, ...left);
  changed();
}

window.addEventListener("beforeunload", (event) => {
  if (uploads.some(isOpen)) event.preventDefault();
});
