// Retention and legal hold: until when nobody can delete a version.
import { useEffect, useState } from "react";
import { readProtection, writeHold, writeRetention } from "../api/objects";
import { useAction, useLoad } from "../app/load";
import { bucketAddress } from "../app/route";
import { checkUnchanged, Shown } from "./shown";
import { Button, Empty, Loading, Notice, Problem, tell } from "../ui/parts";
import { FormFoot, SelectField, SwitchField, TextField } from "../ui/fields";
import { fullTime } from "../ui/format";

// As a field of the browser has it, in local time.
function localTime(iso: string): string {
  const at = new Date(iso);
  if (Number.isNaN(at.getTime())) return "";
  return new Date(at.getTime() - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

export function ProtectionForm(shown: Shown) {
  const { bucket, name } = shown;
  // Object lock asks for the same permissions with a version as without.
  const version = shown.version ?? shown.head.version;
  const { data, error, reload } =
    useLoad(() => readProtection(bucket, name, version), [bucket, name, version]);
  const [mode, setMode] = useState("");
  const [until, setUntil] = useState("");
  const { busy, error: problem, run } = useAction(reload);
  useEffect(() => {
    setMode(data?.mode ?? "");
    setUntil(data?.until ? localTime(data.until)
      : localTime(new Date(Date.now() + 30 * 86_400_000).toISOString()));
  }, [data]);
  if (data === undefined) return error ? <Problem text={error} /> : <Loading />;
  if (data === null) {
    return <Empty icon="lock" title="This bucket has no object lock">
      <p>With it, versions cannot be deleted before a time. <a href={bucketAddress(
        bucket, "", { view: "settings", tab: "lock" })}>Turn it on in the bucket's settings</a></p>
    </Empty>;
  }
  const save = () => run(async () => {
    // The field has no seconds, so an untouched time would shorten the retention.
    const end = data.until && until === localTime(data.until) ? data.until : new Date(until).toISOString();
    // Making it longer needs no bypass, which a key may lack.
    const bypass = data.mode === "GOVERNANCE" && (mode !== data.mode || Date.parse(end) < Date.parse(data.until));
    await checkUnchanged(shown);
    await writeRetention(bucket, name, mode, end, bypass, version);
    tell("Retention saved");
  });
  const hold = (on: boolean) => run(async () => {
    await checkUnchanged(shown);
    await writeHold(bucket, name, on, version);
    tell(on ? "The legal hold is on" : "The legal hold is off");
  });
  return (
    <>
      <SwitchField label="Legal hold" value={data.hold} disabled={busy} onChange={(on) => void hold(on)}
                   help="Nobody can delete this version while it is on." />
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        <SelectField label="Retention" value={mode} onChange={setMode} choices={[
          { value: "", text: "None" },
          { value: "GOVERNANCE", text: "Governance: those who may bypass it can shorten it" },
          { value: "COMPLIANCE", text: "Compliance: nobody can shorten it, not even the owner" },
        ]} disabled={data.mode === "COMPLIANCE"} />
        {mode && <TextField label="Until" type="datetime-local" value={until} onChange={setUntil} required />}
        {mode === "COMPLIANCE" && data.mode !== "COMPLIANCE" && until && <Notice kind="warning">
          Until {fullTime(new Date(until).toISOString())} this version cannot be deleted by anybody.</Notice>}
        <FormFoot error={problem || error}><Button submit kind="primary" busy={busy}>Save retention</Button></FormFoot>
      </form>
    </>
  );
}
