// Objects whose latest version is a deletion: they can be brought back.
import { useState } from "react";
import { listVersions, Query, Version, versionsOf } from "../api/s3";
import { useAction, useLoad } from "../app/load";
import { Button, Empty, Loading, Name, Problem } from "../ui/parts";
import { fullTime } from "../ui/format";
import { Batch, Batches } from "./batch";
import { Crumbs } from "./crumbs";
import { SortTitle, useSorted } from "../ui/sorting";

const pagesMost = 20; // of one look; there may be few deletions among many versions

interface Found {
  markers: Version[]; // the latest versions
  versions: Map<string, Version[]>; // of their keys, newest first, as far as they were listed
  next: Query | undefined;
}

async function findDeleted(bucket: string, folder: string, from: Query | undefined,
                           signal: AbortSignal): Promise<Found> {
  const markers: Version[] = [];
  const versions = new Map<string, Version[]>();
  let next = from;
  for (let page = 0; page < pagesMost && markers.length < 200; ++page) {
    const got = await listVersions(bucket, folder, next, signal);
    for (const one of got.versions) {
      if (one.marker && one.latest) {
        markers.push(one);
        versions.set(one.key, []);
      }
      versions.get(one.key)?.push(one);
    }
    next = got.next;
    if (!next) break;
  }
  return { markers, versions, next };
}

// Removes every marker above each key's newest data. The versions are listed anew, because the id "null" of a
// marker that was shown may belong to an object by now.
async function restoreKeys(bucket: string, folder: string, from: Query | undefined, keys: string[]): Promise<void> {
  const batch = new Batch(bucket, `Restoring in ${bucket}`);
  const { signal } = batch.stop;
  const left = new Map<string, number>(); // the markers that still hide each key
  await batch.run("restored", async () => {
    const listed = keys.length > 1 ? (await findDeleted(bucket, folder, from, signal)).versions : undefined;
    const markers: Version[] = [];
    for (const key of keys) {
      const known = listed?.get(key);
      const versions = known?.some((one) => !one.marker) ? known : await versionsOf(bucket, key, signal);
      const above = versions.findIndex((one) => !one.marker);
      if (above > 0) {
        left.set(key, above);
        markers.push(...versions.slice(0, above));
      } else {
        batch.refuse({ key, reason: above === 0 ? "It is no longer deleted." : "No version with data is left." });
      }
    }
    await batch.delete(markers, ({ key }) => left.set(key, (left.get(key) ?? 0) - 1));
  }, () => [...left.values()].filter((number) => number === 0).length);
}

export function Deleted({ bucket, folder }: { bucket: string; folder: string }) {
  const [from, setFrom] = useState<Query | undefined>(undefined);
  const { data, error, reload } =
    useLoad((signal) => findDeleted(bucket, folder, from, signal), [bucket, folder, from]);
  const { busy, error: problem, run } = useAction(reload);
  const { order, sorted } = useSorted(data?.markers, { name: (one) => one.key, deleted: (one) => one.modified });
  const restore = (some: Version[]) => run(() => restoreKeys(bucket, folder, from, some.map((one) => one.key)));
  return (
    <section className="stack">
      <div className="bar">
        <Crumbs bucket={bucket} folder={folder} />
        {data && data.markers.length > 1 && <div className="actions">
          <Button busy={busy} onClick={() => void restore(data.markers)}>Restore all {data.markers.length}</Button></div>}
      </div>
      <Batches />
      <Problem text={error || problem} />
      {!data ? !error && <Loading what="Looking for deleted objects" />
        : data.markers.length === 0 && !data.next ? <Empty icon="trash" title="Nothing here was deleted">
            <p>What is deleted in this folder appears here, as long as its versions are kept.</p></Empty>
        : <table className="table">
          <thead><tr><SortTitle order={order} by="name">Object</SortTitle>
          <SortTitle order={order} by="deleted">Deleted</SortTitle><th /></tr></thead>
          <tbody>{sorted.map((one) => (
            <tr key={one.key}>
              <td><Name>{one.key.slice(folder.length)}</Name></td><td>{fullTime(one.modified)}</td>
              <td className="end"><Button disabled={busy} onClick={() => void restore([one])}>Restore</Button>
                </td>
            </tr>
          ))}</tbody>
        </table>}
      {data && (data.next || from) && <div className="bar">
        <p className="muted">This is one part of the folder's deletions, and only this part is sorted.</p>
        {data.next && <Button onClick={() => setFrom(data.next)}>Look further</Button>}
      </div>}
    </section>
  );
}
