// An object in an archive class: whether it can be read, and its restore.
import { ReactNode, useState } from "react";
import { Failure } from "../api/http";
import { headObject, restoreObject } from "../api/objects";
import { s3 } from "../api/s3";
import { useAction, useLoad } from "../app/load";
import { Shown } from "./shown";
import { FormFoot, SelectField, TextField } from "../ui/fields";
import { fullTime } from "../ui/format";
import { Button, Loading, Notice, Problem } from "../ui/parts";

// The tiers of each archive class, with the time that they take where restores are not instant.
const tiers = new Map([
  ["GLACIER", [["Standard", "5 hours"], ["Expedited", "5 minutes"], ["Bulk", "12 hours"]]],
  ["DEEP_ARCHIVE", [["Standard", "12 hours"], ["Bulk", "48 hours"]]],
]);

export const isArchived = (storage: string) => tiers.has(storage);

// Whether archives need a restore depends on the server and the bucket's profile, so only a read tells.
async function readState({ bucket, name, version }: Shown, signal: AbortSignal) {
  const { restore, size } = await headObject(bucket, name, version, signal);
  try {
    await s3(bucket, name, { query: { versionId: version }, headers: size ? { Range: "bytes=0-0" } : {}, signal });
    return { ...restore, readable: true };
  } catch (error) {
    if (error instanceof Failure && error.code === "InvalidObjectState") return { ...restore, readable: false };
    throw error;
  }
}

function RestoreForm({ given, action, withTier, done }:
    { given: Shown; action: string; withTier: boolean; done: () => void }) {
  const [days, setDays] = useState("7");
  const [tier, setTier] = useState("Standard");
  const { busy, error, run } = useAction(done);
  return (
    <form onSubmit={(event) => {
      event.preventDefault();
      void run(() => restoreObject(given.bucket, given.name, given.version, days, tier));
    }}>
      <div className="pair_fields">
        <TextField label="Days" type="number" min={1} max={36_500} value={days} onChange={setDays} required
                   help="How long the restored copy stays." />
        {withTier && <SelectField label="Tier" value={tier} onChange={setTier}
          help="The times hold with --like aws or a profile. Otherwise a restore is instant."
          choices={(tiers.get(given.head.storage) ?? []).map(([value = "", time]) => ({ value, text: `${value}: ${time}` }))} />}
      </div>
      <FormFoot error={error}><Button submit kind="primary" busy={busy}>{action}</Button></FormFoot>
    </form>
  );
}

// Shows its children once the object can be read.
export function Archive({ children, ...given }: Shown & { children: ReactNode }) {
  const { data, error, reload } =
    useLoad((signal) => readState(given, signal), [given.bucket, given.name, given.version], 3000);
  if (!data) return error ? <Problem text={error} /> : <Loading />;
  const { storage } = given.head;
  const form = (action: string) => <RestoreForm given={given} action={action} withTier={!data.until} done={reload} />;
  return (
    <>
      <Problem text={error} />
      {data.running ? <>
        <Notice>This object is being restored from {storage}. On a server for tests, advance the clock to complete it.</Notice>
        <details><summary>Choose a faster tier</summary>{form("Speed it up")}</details>
      </> : data.until ? <>
        <Notice kind="good">Restored from {storage} until {fullTime(data.until)}.</Notice>
        <details><summary>Change the end</summary>{form("Set the new end")}</details>
      </> : data.readable ? <>
        <Notice>This object is in {storage}. Here it can be read without a restore; on AWS it cannot.</Notice>
        <details><summary>Restore it anyway</summary>{form("Start the restore")}</details>
      </> : <>
        <Notice kind="warning">This object is archived in {storage}. Restore it to read or download it.</Notice>
        {form("Start the restore")}
      </>}
      {data.readable && children}
    </>
  );
}
