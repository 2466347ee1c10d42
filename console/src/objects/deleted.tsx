// Objects whose latest version is a deletion: they can be brought back.
import { useState } from "react";
import { deleteSome, listVersions, Query, Version } from "../api/s3";
import { useAction, useLoad } from "../app/load";
import { Button, Empty, Loading, Name, Problem, tell } from "../ui/parts";
import { fullTime, plural } from "../ui/format";
import { Crumbs } from "./crumbs";
import { SortTitle, useSorted } from "../ui/sorting";

const pagesMost = 20; // of one look; there may be few deletions among many versions

interface Found { markers: Version[]; next: Query | undefined }

async function findDeleted(bucket: string, folder: string, from: Query | undefined,
                           signal: AbortSignal): Promise<Found> {
  const markers: Version[] = [];
  let next = from;
  for (let page = 0; page < pagesMost && markers.length < 200; ++page) {
    const got = await listVersions(bucket, folder, next, signal);
    markers.push(...got.versions.filter((one) => one.marker && one.latest));
    next = got.next;
    if (!next) break;
  }
  return { markers, next };
}

export function Deleted({ bucket, folder }: { bucket: string; folder: string }) {
  const [from, setFrom] = useState<Query | undefined>(undefined);
  const { data, error, reload } =
    useLoad((signal) => findDeleted(bucket, folder, from, signal), [bucket, folder, from]);
  const { busy, error: problem, run } = useAction(reload);
  const { order, sorted } = useSorted(data?.markers, { name: (one) => one.key, deleted: (one) => one.modified });
  const restore = (some: Version[]) => run(async () => {
    const failed = await deleteSome(bucket, some.map((one) => ({ key: one.key, id: one.id })));
    if (failed[0]) throw new Error(failed[0]);
    tell(`${plural(some.length, "object")} restored`);
  });
  return (
    <section className="stack">
      <div className="bar">
        <Crumbs bucket={bucket} folder={folder} />
        {data && data.markers.length > 1 && <div className="actions">
          <Button busy={busy} onClick={() => void restore(data.markers)}>Restore all {data.markers.length}</Button></div>}
      </div>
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
