// One file on its way into a bucket: one request, or parts of which several travel at once.
import { s3, s3Address, s3Headers, s3Tree } from "../api/s3";
import { Failure, isAborted, reasonOf } from "../api/http";
import { all, branch, leaf, readTree, textAt, writeTree } from "../api/xml";
import { partSize, partsOf, recall, remember, singleMost } from "./parts";
import { send } from "./request";
import { Slots } from "./slots";

export type UploadState =
  "waiting" | "running" | "paused" | "exists" | "done" | "failed" | "stopped";

const triesMost = 4;

function typeOf(file: File): string {
  return file.type || "application/octet-stream";
}

function isThere(error: unknown): boolean {
  return error instanceof Failure && error.status === 412;
}

export class Upload {
  state: UploadState = "waiting";
  error = "";
  replace = false; // an object of this name may be replaced
  readonly size: number; // a browser asks the disk each time that a file is asked for its size
  private uploadId = "";
  private part = 0;
  private readonly tags = new Map<number, string>();
  private readonly travelling = new Map<number, number>(); // bytes of each request under way
  private settled = 0;
  private stop = new AbortController();

  constructor(readonly id: number, readonly bucket: string, readonly key: string,
              readonly file: File, private readonly slots: Slots,
              private readonly changed: () => void) {
    this.size = file.size;
  }

  get sent(): number {
    if (this.state === "done") return this.size;
    let total = this.settled;
    for (const one of this.travelling.values()) total += one;
    return Math.min(total, this.size);
  }

  async run(): Promise<void> {
    this.stop = new AbortController();
    this.error = "";
    this.become("running");
    try {
      if (this.size <= singleMost) await this.sendWhole();
      else await this.sendParts();
      this.become("done");
    } catch (error) {
      // The other parts of a file that failed are not sent for nothing.
      this.stop.abort();
      this.travelling.clear();
      if (isAborted(error)) return;
      if (isThere(error)) {
        this.become("exists");
        return;
      }
      this.error = reasonOf(error);
      this.become("failed");
    }
  }

  pause(): void {
    if (this.state !== "running" && this.state !== "waiting") return;
    this.become("paused");
    this.stop.abort();
  }

  // For good: parts that have arrived are removed too.
  async cancel(): Promise<void> {
    this.become("stopped");
    this.stop.abort();
    const uploadId = this.uploadId;
    this.uploadId = "";
    if (!uploadId) return;
    remember(this.bucket, this.key, null);
    await s3(this.bucket, this.key, { method: "DELETE", query: { uploadId } }).catch((error: unknown) => {
      if (!(error instanceof Failure) || error.code !== "NoSuchUpload") throw error;
    });
  }

  again(): void {
    this.become("waiting");
  }

  private become(state: UploadState): void {
    this.state = state;
    this.changed();
  }

  private condition(): Record<string, string> {
    return this.replace ? {} : { "If-None-Match": "*" };
  }

  // A request that gets its turn, and another one if the network fails it.
  private async deliver(number: number, body: Blob, query: Record<string, string | number>,
                        headers: Record<string, string>): Promise<XMLHttpRequest> {
    for (let tries = 1; ; ++tries) {
      const leave = await this.slots.enter(this.stop.signal);
      try {
        return await send({
          address: s3Address(this.bucket, this.key, query), method: "PUT", body, headers: s3Headers(headers),
          signal: this.stop.signal,
          sent: (bytes) => { this.travelling.set(number, bytes); this.changed(); },
        });
      } catch (error) {
        this.travelling.delete(number);
        const passing = error instanceof Failure && (error.status === 0 || error.status === 503);
        if (!passing || tries === triesMost) throw error;
      } finally {
        leave();
      }
      await new Promise((resolve) => window.setTimeout(resolve, 500 * 2 ** tries));
    }
  }

  private async refuseIfThere(): Promise<void> {
    if (this.replace) return;
    try {
      await s3(this.bucket, this.key, { method: "HEAD", signal: this.stop.signal });
    } catch (error) {
      // A key may write and not read. The last request has the condition too.
      if (error instanceof Failure && [403, 404].includes(error.status)) return;
      throw error;
    }
    throw new Failure("An object of this name exists already.", "PreconditionFailed", 412);
  }

  private async sendWhole(): Promise<void> {
    await this.deliver(1, this.file, {}, { "Content-Type": typeOf(this.file), ...this.condition() });
  }

  private async sendParts(): Promise<void> {
    if (!this.uploadId) await this.open();
    const parts = partsOf(this.size, this.part).filter((one) => !this.tags.has(one.number));
    this.settled = 0;
    for (const one of partsOf(this.size, this.part)) {
      if (this.tags.has(one.number)) this.settled += one.to - one.from;
    }
    await Promise.all([0, 1, 2, 3].map(async () => {
      for (let one = parts.shift(); one; one = parts.shift()) {
        const answer = await this.deliver(one.number, this.file.slice(one.from, one.to),
                                          { partNumber: one.number, uploadId: this.uploadId }, {});
        this.travelling.delete(one.number);
        this.tags.set(one.number, answer.getResponseHeader("ETag") ?? "");
        this.settled += one.to - one.from;
      }
    }));
    await this.complete();
  }

  // Goes on with an upload of this file that was cut short, or begins one.
  private async open(): Promise<void> {
    const known = recall(this.bucket, this.key, this.file);
    if (known && await this.findParts(known.uploadId)) {
      this.uploadId = known.uploadId;
      this.part = known.part;
      return;
    }
    await this.refuseIfThere();
    this.tags.clear();
    const answer = await s3(this.bucket, this.key, {
      method: "POST", query: { uploads: "" }, headers: { "Content-Type": typeOf(this.file) },
      signal: this.stop.signal,
    });
    this.uploadId = textAt(readTree(await answer.text()), "UploadId");
    this.part = partSize(this.size);
    remember(this.bucket, this.key, {
      uploadId: this.uploadId, size: this.size, modified: this.file.lastModified,
      part: this.part,
    });
  }

  private async findParts(uploadId: string): Promise<boolean> {
    try {
      let marker: string | undefined;
      do {
        const page = await s3Tree(this.bucket, this.key, { uploadId, "part-number-marker": marker },
                                  this.stop.signal);
        for (const one of all(page, "Part")) {
          this.tags.set(Number(textAt(one, "PartNumber")), textAt(one, "ETag"));
        }
        marker = textAt(page, "IsTruncated") === "true"
          ? textAt(page, "NextPartNumberMarker") : undefined;
      } while (marker);
      return true;
    } catch (error) {
      if (error instanceof Failure && error.code === "NoSuchUpload") return false;
      throw error;
    }
  }

  private async complete(): Promise<void> {
    const numbers = [...this.tags.keys()].sort((a, b) => a - b);
    const body = writeTree(branch("CompleteMultipartUpload", ...numbers.map((number) =>
      branch("Part", leaf("PartNumber", number), leaf("ETag", this.tags.get(number) ?? "")))));
    const answer = await s3(this.bucket, this.key, {
      method: "POST", query: { uploadId: this.uploadId }, body, signal: this.stop.signal,
      headers: { "Content-Type": "application/xml", ...this.condition() },
    });
    // S3 may find an error after it has answered 200.
    const text = await answer.text();
    if (text.includes("<Error>")) throw new Error("The parts could not be put together. Try again.");
    remember(this.bucket, this.key, null);
    this.uploadId = "";
  }
}
