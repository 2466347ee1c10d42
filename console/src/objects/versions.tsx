// Every version of an object: look at it, bring it back, delete it for good.
import { listVersions, Query, s3, Version, VersionPage } from "../api/s3";
import { copyObject } from "../api/objects";
import { useAction, useLoad } from "../app/load";
import { confirm } from "../ui/confirm";
import { Badge, Button, Loading, Notice, Problem, tell } from "../ui/parts";
import { bytes, fullTime } from "../ui/format";

interface Given {
  bucket: string;
  name: string;
  versioned: boolean;
  shown: string | undefined;
  changed: () => void;
  place: (version: string) => string;
}

// Versions of this very name come first: other names that begin so follow it.
export async function versionsOf(bucket: string, name: string, signal?: AbortSignal): Promise<Version[]> {
  const out: Version[] = [];
  let next: Query | undefined;
  do {
    const page: VersionPage = await listVersions(bucket, name, next, signal);
    const own = page.versions.filter((one) => one.key === name);
    out.push(...own);
    next = own.length === page.versions.length ? page.next : undefined;
  } while (next);
  return out;
}

export function Versions({ bucket, name, versioned, shown, changed, place }: Given) {
  const { data, error, reload } = useLoad((signal) => versionsOf(bucket, name, signal), [bucket, name]);
  const { busy, error: problem, run } = useAction(() => { reload(); changed(); });
  if (!data) return error ? <Problem text={error} /> : <Loading />;

  const restore = (one: Version) => run(async () => {
    await copyObject(bucket, name, name, one.id);
    tell("The version is the latest one again");
  });
  const remove = async (one: Version) => {
    const yes = await confirm({
      title: one.marker ? "Undo the deletion?" : "Delete this version for good?",
      text: <p>{one.marker ? "The marker goes, and the version before it is the latest again."
        : `The version of ${fullTime(one.modified)} cannot be brought back.`}</p>,
      action: one.marker ? "Undo the deletion" : "Delete for good",
    });
    if (!yes) return;
    await run(() => s3(bucket, name, { method: "DELETE", query: { versionId: one.id } }));
  };
  return (
    <>
      {!versioned && <Notice>This bucket keeps no versions: a new object replaces the old one. Turn
        versioning on in the bucket's settings.</Notice>}
      <Problem text={problem} />
      <ul className="versions">
        {data.map((one) => (
          <li key={one.id} className={one.id === shown ? "shown" : ""}>
            <div>
              {one.marker ? <span>Deleted {fullTime(one.modified)}</span>
                : <a href={place(one.id)}>{fullTime(one.modified)}</a>}
              <small>{!one.marker && bytes(one.size)} {one.latest && <Badge
                kind="accent">latest</Badge>}</small>
              <small>Version <code>{one.id}</code></small>
            </div>
            {!one.latest && !one.marker &&
              <Button disabled={busy} onClick={() => void restore(one)}>Restore</Button>}
            <Button icon="trash" kind="quiet" disabled={busy} onClick={() => void remove(one)}
                    label={one.marker ? "Undo the deletion" : "Delete this version"} />
          </li>
        ))}
      </ul>
    </>
  );
}
