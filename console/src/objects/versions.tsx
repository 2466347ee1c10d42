// Every version of an object: look at it, bring it back, delete it for good.
import { useEffect } from "react";
import { Version, Versioning, versionsOf } from "../api/s3";
import { copyObject } from "../api/objects";
import { useAction, useLoad } from "../app/load";
import { removeVersion } from "./remove";
import { mayRewrite } from "./rewrite";
import { changedSince } from "./shown";
import { Badge, Button, Loading, Notice, Problem, tell } from "../ui/parts";
import { bytes, fullTime } from "../ui/format";

interface Given {
  bucket: string;
  name: string;
  versioning: Versioning | undefined;
  shown: string | undefined;
  turn: number; // changes when the versions may have
  changed: () => void;
  removed: (version: string) => void;
  place: (version: string) => string;
}

export function Versions({ bucket, name, versioning, shown, turn, changed, removed, place }: Given) {
  const { data, error, reload } = useLoad((signal) => versionsOf(bucket, name, signal), [bucket, name]);
  useEffect(() => { if (data || error) reload(); }, [turn]);
  const { busy, error: problem, run } = useAction();
  if (!data) return error ? <Problem text={error} /> : <Loading />;

  // "null" is the only id that another version can take over.
  const check = async (one: Version) => {
    if (one.id !== "null") return;
    const now = (await versionsOf(bucket, name)).find((each) => each.id === one.id);
    if (now?.etag !== one.etag || now.modified !== one.modified) throw changedSince();
  };
  const restore = (one: Version) => run(async () => {
    if (!await mayRewrite(bucket, name, one.id)) return;
    await check(one);
    await copyObject(bucket, name, name, one.id);
    tell("The version is the latest one again");
    changed();
  });
  const undoes = (one: Version) => one.marker && one.latest && data[1]?.marker === false;
  const remove = (one: Version) => run(async () => {
    const kind = undoes(one) ? "deletion" : one.marker ? "marker" : one.latest ? "latest" : "old";
    const target = { bucket, name, version: one.id };
    if (await removeVersion(target, { kind, modified: one.modified, check: () => check(one) })) removed(one.id);
  });
  return (
    <>
      {versioning === "never" && <Notice>This bucket keeps no versions: a new object replaces the old one. Turn
        versioning on in the bucket's settings.</Notice>}
      {versioning === "Suspended" && <Notice>Versioning is suspended: a new object replaces the version “null”.</Notice>}
      <Problem text={problem || error} />
      {data.length === 0 && <p className="muted">There are no versions of this name.</p>}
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
                    label={undoes(one) ? "Undo the deletion" : one.marker ? "Delete this marker" : "Delete this version"} />
          </li>
        ))}
      </ul>
    </>
  );
}
