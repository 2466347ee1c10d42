// A volume as an image file: to this computer, or to a file of the server.
import { useEffect, useState } from "react";
import { callJson, postJson } from "../api/http";
import type { Volume } from "control-api";
import { useAction, useLoad } from "../app/load";
import { Button, Meter, Notice, Problem } from "../ui/parts";
import { Icon } from "../ui/icons";
import { FormFoot, SelectField, SwitchField, TextField } from "../ui/fields";
import { bytes } from "../ui/format";

export interface ImageJob {
  job: number; what: string; volume: string; ended: boolean; failed: boolean; message: string;
  done_bytes: number; total_bytes: number;
}

export function ImageJobs({ volume, ended }: { volume?: string; ended?: () => void }) {
  const { data } = useLoad(async () =>
    (await callJson<{ jobs: ImageJob[] }>("/console/images")).jobs, [], 2000);
  const open = data?.filter((one) => !one.ended).length ?? 0;
  useEffect(() => ended?.(), [open]);
  const shown = data?.filter((one) => (volume ? one.volume === volume : !one.ended || one.failed)) ?? [];
  return (
    <>
      {shown.map((one) => {
        const title = `${one.what} ${volume ? "" : one.volume}`.trim();
        if (one.ended) {
          return <Notice key={one.job} kind={one.failed ? "error" : "good"}>
            {title}: {one.message || "done"}</Notice>;
        }
        return (
          <div key={one.job} className="job">
            <span>{title}{one.total_bytes > 0
              && `: ${bytes(one.done_bytes)} of ${bytes(one.total_bytes)}`}</span>
            <Meter share={one.total_bytes ? one.done_bytes / one.total_bytes : 0} text={title} />
          </div>
        );
      })}
    </>
  );
}

export function Images({ volume }: { volume: Volume }) {
  const [file, setFile] = useState("");
  const [format, setFormat] = useState("auto");
  const [anyway, setAnyway] = useState(false);
  const { busy, error, run } = useAction();
  const written = volume.writer !== "";
  const address = `/console/volumes/${encodeURIComponent(volume.name)}/image${anyway ? "?while_in_use=1" : ""}`;
  const start = () => run(async () => {
    await postJson("/console/images", {
      action: "export", volume: volume.name, file, format, while_in_use: anyway,
    });
  });
  return (
    <>
      <ImageJobs volume={volume.name} />
      {written && <Notice kind="warning">Somebody writes to this volume. A copy made now is of no single
        moment; a snapshot is.</Notice>}
      {written && <SwitchField label="Copy it anyway" value={anyway} onChange={setAnyway} />}
      <div className="grid">
        <section className="setting">
          <h2>To this computer</h2>
          <p className="lead">A raw image of {bytes(volume.size_bytes)}.</p>
          {written && !anyway ? <Button icon="download" disabled>Download</Button>
            : <a className="button" href={address} download={`${volume.name}.img`}>
              <Icon name="download" size={18} />Download</a>}
        </section>
        <form className="setting" onSubmit={(event) => { event.preventDefault(); void start(); }}>
          <h2>To a file of the server</h2>
          <p className="lead">It goes on when this page is closed.</p>
          <TextField label="File" value={file} onChange={setFile} required
            placeholder={`/srv/${volume.name}.img`} />
          <SelectField label="Format" value={format} onChange={setFormat} choices={[
            { value: "auto", text: "What its name says, else raw" },
            ...["raw", "qcow2", "vmdk", "vhd", "vhdx", "vdi", "qed"].map((value) => ({ value, text: value }))]} />
          <FormFoot><Button submit busy={busy} disabled={written && !anyway}>Write the file</Button></FormFoot>
        </form>
      </div>
      <Problem text={error} />
    </>
  );
}
