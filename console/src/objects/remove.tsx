// Deletes chosen objects and folders, one version, or all that a bucket holds.
import { Failure, reasonOf } from "../api/http";
import { Item, listPage, listVersions, readVersioning, s3, VersionPage, Versioning } from "../api/s3";
import { Batch } from "./batch";
import { checkFound, Found, Opened, Target } from "./shown";
import { confirm } from "../ui/confirm";
import { Name, tell } from "../ui/parts";
import { fullTime, lastPart, plural } from "../ui/format";

const consequences: Record<Versioning, string> = {
  Enabled: "The bucket keeps versions: you can bring the objects back under Deleted.",
  Suspended: "Versioning is suspended: what was written without it (the version “null”) cannot be brought back. "
    + "Other versions stay.",
  never: "This bucket keeps no versions, so this cannot be taken back.",
  unknown: "It is not known whether the bucket keeps versions. If it does not, this cannot be taken back.",
};

// Whether all of it is gone.
async function removeFolder(batch: Batch, folder: string): Promise<boolean> {
  let left = 0;
  let next: string | undefined;
  do {
    const page = await listPage(batch.bucket, folder, "", next, batch.stop.signal).catch((error: unknown) => {
      if (!(error instanceof Failure) || error.status !== 403) throw error;
      batch.refuse({ key: folder, reason: error.message });
    });
    if (!page) return false;
    left += page.entries.length;
    await batch.delete(page.entries.map(({ key }) => ({ key })), () => --left);
    next = page.next;
  } while (next);
  return left === 0;
}

// Asks first. Returns the keys of the items that are wholly gone; undefined if the user said no.
// warning: added to the question. check: throws if the deletion must not begin.
export async function remove(bucket: string, items: Item[],
                             { warning, check }: { warning?: string; check?: () => Promise<void> } = {}):
    Promise<Set<string> | undefined> {
  const [first] = items;
  if (!first) return undefined;
  const folders = items.filter((one) => one.folder);
  // Asked now, because the question promises what can be brought back.
  const address = location.hash;
  const versioning = await readVersioning(bucket).catch(() => "unknown" as const);
  if (location.hash !== address || !await confirm({
    title: items.length === 1 ? <>Delete <Name>{lastPart(first.key)}</Name>?</> : `Delete ${plural(items.length, "item")}?`,
    text: <p>{warning} {folders.length > 0 && "Everything in the folders goes too. "}{consequences[versioning]}</p>,
    action: "Delete",
  })) return undefined;
  const gone = new Set<string>();
  const batch = new Batch(bucket, `Deleting in ${bucket}`);
  await batch.run("deleted", async () => {
    await check?.();
    await batch.delete(items.filter((one) => !one.folder).map(({ key }) => ({ key })), (one) => gone.add(one.key));
    for (const { key } of folders) if (await removeFolder(batch, key)) gone.add(key);
  });
  return gone;
}

// "deletion": the latest version is this marker, and the one before it has data.
interface Described { kind: Found["kind"] | "deletion"; modified?: string; check: () => Promise<void> }

const markerQuestions = {
  deletion: {
    title: "Undo the deletion?", action: "Undo the deletion",
    text: <p>The marker goes, and the version before it is the latest again.</p>,
  },
  marker: {
    title: "Delete this marker?", action: "Delete the marker",
    text: <p>No data goes. If the marker is the latest version, the one before it takes its place.</p>,
  },
};

// Asks first, and says how it went. Returns whether the version is gone.
export async function removeVersion({ bucket, name, version }: Target & { version: string },
                                    { kind, modified, check }: Described): Promise<boolean> {
  const marker = kind === "marker" || kind === "deletion";
  if (!await confirm(marker ? markerQuestions[kind] : {
    title: <>Delete this version of <Name>{lastPart(name)}</Name> for good?</>, action: "Delete for good",
    text: <p>Version <code>{version}</code>{modified && ` of ${fullTime(modified)}`} cannot be brought back.{" "}
      {kind === "latest" ? "It is the latest one: the one before it, if any, takes its place."
        : "The other versions stay."}</p>,
  })) return false;
  try {
    await check();
    await s3(bucket, name, { method: "DELETE", query: { versionId: version } });
  } catch (error) {
    tell(`The version could not be deleted. ${reasonOf(error)}`, "error");
    return false;
  }
  tell(marker ? "The marker is removed" : "The version is deleted");
  return true;
}

// A key may be allowed to delete what it cannot read.
export const canRemove = ({ data, error }: Opened) => (data ? data.kind !== "missing" : error !== "");

// What the panel shows, and nothing else. Returns whether it is gone.
export async function removeShown(opened: Opened): Promise<boolean> {
  if (!canRemove(opened)) return false;
  const { target, data } = opened;
  const { bucket, name, version } = target;
  const check = () => checkFound(target, data);
  if (version) {
    return removeVersion({ ...target, version }, { kind: data?.kind ?? "version", modified: data?.head?.modified, check });
  }
  return (await remove(bucket, [{ key: name, folder: false }], { check }))?.has(name) ?? false;
}

export async function emptyBucket(bucket: string): Promise<void> {
  const batch = new Batch(bucket, `Emptying ${bucket}`);
  await batch.run("deleted", async () => {
    let page: VersionPage | undefined = await listVersions(bucket, "", undefined, batch.stop.signal);
    while (page) {
      // The next page is read first: it begins after a version of this one, which has to exist.
      const after: VersionPage | undefined = page.next && await listVersions(bucket, "", page.next, batch.stop.signal);
      await batch.delete(page.versions);
      page = after;
    }
  });
}
