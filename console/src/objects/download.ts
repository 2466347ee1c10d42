// Downloads of one object or of many. A browser does not tell the page how a download ends, so the page asks first.
import { Failure, failureOf, reasonOf } from "../api/http";
import { Item, listPage, s3, s3Address } from "../api/s3";
import { Target } from "./shown";
import { tell } from "../ui/parts";
import { lastPart } from "../ui/format";

const probesMost = 20; // of a zip's objects; the zip itself names all that it lacks

export function downloadAddress({ bucket, name: key, version }: Target): string {
  const name = lastPart(key) || "object";
  return s3Address(bucket, key, {
    versionId: version,
    "response-content-disposition": `attachment; filename*=UTF-8''${encodeURIComponent(name)}`,
  });
}

// Why the object cannot be read; "" if it can.
async function refusalOf({ bucket, name, version }: Target): Promise<string> {
  try {
    await s3(bucket, name, { query: { versionId: version }, headers: { Range: "bytes=0-0" } });
    return "";
  } catch (error) {
    return error instanceof Failure && error.status === 416 ? "" : reasonOf(error); // 416: it is empty
  }
}

export async function downloadOne(target: Target): Promise<void> {
  const refusal = await refusalOf(target);
  if (refusal) return tell(`The download has failed. ${refusal}`, "error");
  const link = document.createElement("a");
  link.href = downloadAddress(target);
  link.download = lastPart(target.name);
  link.click();
}

// Where a form's answer goes, so that an error does not replace the page and its uploads. A download
// loads nothing there.
function downloadFrame(): string {
  const name = "download";
  if (document.getElementsByName(name).length > 0) return name;
  const frame = document.createElement("iframe");
  frame.name = name;
  frame.hidden = true;
  document.body.append(frame);
  frame.addEventListener("load", () => {
    const text = frame.contentDocument?.body?.textContent ?? "";
    tell(`The download has failed. ${text.startsWith("{") ? failureOf(0, text).message : ""}`, "error");
  });
  return name;
}

// A form, because a browser saves the answer of one without holding it in memory.
function requestZip(bucket: string, folder: string, items: Item[]): void {
  const form = document.createElement("form");
  form.method = "post";
  form.action = "/console/zip";
  form.target = downloadFrame();
  const add = (name: string, value: string) => {
    const field = document.createElement("input");
    field.type = "hidden";
    field.name = name;
    // Encoded once more, because browsers change the line ends in fields.
    field.value = encodeURIComponent(value);
    form.append(field);
  };
  add("bucket", bucket);
  add("folder", folder);
  for (const one of items) add(one.folder ? "prefix" : "key", one.key);
  document.body.append(form);
  form.submit();
  form.remove();
}

// Tries the first objects. nothing: those were all, and none can be read.
async function probe(bucket: string, items: Item[]): Promise<{ refusal: string; nothing: boolean }> {
  const results: string[] = [];
  const keys: string[] = [];
  for (const one of items.slice(0, probesMost)) {
    if (keys.length > probesMost) break;
    try {
      keys.push(...(one.folder ? (await listPage(bucket, one.key, "", undefined)).entries : [one]).map((each) => each.key));
    } catch (error) {
      results.push(reasonOf(error));
    }
  }
  results.push(...await Promise.all(
    keys.slice(0, probesMost).map((name) => refusalOf({ bucket, name, version: undefined }))));
  const refusal = results.find(Boolean) ?? "";
  const all = Math.max(items.length, keys.length) <= probesMost;
  return { refusal, nothing: all && refusal !== "" && results.every(Boolean) };
}

// One file as it is, several as a zip that the server streams.
export async function download(bucket: string, folder: string, items: Item[]): Promise<void> {
  const [first] = items;
  if (!first) return;
  if (items.length === 1 && !first.folder) return downloadOne({ bucket, name: first.key, version: undefined });
  const { refusal, nothing } = await probe(bucket, items);
  if (nothing) return tell(`The download has failed. ${refusal}`, "error");
  if (refusal) tell(`The zip will lack objects, which its file NOT IN THIS ARCHIVE.txt names. ${refusal}`, "error");
  requestZip(bucket, folder, items);
}
