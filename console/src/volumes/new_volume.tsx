// A new volume: empty, or with what a snapshot, an image or a device of the server holds.
import { useRef, useState } from "react";
import { control, listSnapshots } from "../api/control";
import { postJson } from "../api/http";
import { send } from "../objects/request";
import { useLoad } from "../app/load";
import { address, go } from "../app/route";
import { LimitFields, limitsOf, emptyDraft } from "./limits";
import { usePlace } from "./place";
import { Meter } from "../ui/parts";
import { SelectField, SwitchField, TextField } from "../ui/fields";
import { bytes, parseSize } from "../ui/format";
import { FormDialog } from "../ui/form_dialog";

type From = "empty" | "snapshot" | "file" | "source" | "device";

async function sendImage(volume: string, image: File, size: number | undefined, on: string | undefined,
                         signal: AbortSignal, sent: (bytes: number) => void): Promise<void> {
  const format = /\.vhd$/i.test(image.name) ? "&format=vhd" : "";
  const query = `?size_bytes=${size ?? 0}${on ? `&on=${on}` : ""}${format}`;
  await send({
    address: `/console/volumes/${encodeURIComponent(volume)}/image${query}`, method: "PUT", body: image,
    headers: { "Content-Type": "application/octet-stream" }, signal, sent,
  });
}

export function NewVolume({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState("");
  const [size, setSize] = useState("10G");
  const [from, setFrom] = useState<From>("empty");
  const [snapshot, setSnapshot] = useState("");
  const [device, setDevice] = useState("");
  const [adopt, setAdopt] = useState(false);
  const [draft, setDraft] = useState(emptyDraft);
  const [file, setFile] = useState<File | null>(null);
  const [source, setSource] = useState("");
  const [sent, setSent] = useState<number | null>(null);
  const stop = useRef(new AbortController());
  const { data: snapshots } = useLoad(listSnapshots, []);
  const { place, field } = usePlace();

  const make = async () => {
    const limits = limitsOf(draft);
    const wanted = size ? parseSize(size) : undefined;
    if (wanted === null || (from === "empty" && wanted === undefined)) {
      throw new Error("The size is a number with a unit, such as 10G.");
    }
    const chosen = snapshot || snapshots?.[0]?.name;
    if (from === "snapshot") {
      if (!chosen) throw new Error("There is no snapshot yet. Take one of a volume first.");
      await control("POST /v1/snapshots/restore",
        { name: chosen, volume: name, size_bytes: wanted, ...limits, ...place });
    } else if (from === "device") {
      await control("POST /v1/volumes", { name, device, adopt, ...limits });
    } else if (from === "file" && file) {
      setSent(0);
      await sendImage(name, file, wanted, place.on, stop.current.signal, setSent).finally(() => setSent(null));
    } else if (from === "source") {
      await postJson("/console/images", { action: "import", volume: name, source, size_bytes: wanted, ...place });
      onClose();
      return;
    } else {
      await control("POST /v1/volumes", { name, size_bytes: wanted ?? 0, ...limits, ...place });
    }
    onClose();
    go(address(["volumes", name]));
  };
  const close = () => {
    stop.current.abort();
    onClose();
  };
  return (
    <FormDialog title="New volume" action="Make volume" onClose={close} onSubmit={make}>
      <TextField label="Name" value={name} onChange={setName} required focus
                 help="Letters, digits, dots, dashes and underscores." />
      <SelectField label="Content" value={from} onChange={(value) => {
        setFrom(value as From);
        setSize(value === "empty" ? "10G" : "");
      }} choices={[
        { value: "empty", text: "Empty" },
        ...(snapshots?.length ? [{ value: "snapshot", text: "From a snapshot" }] : []),
        { value: "file", text: "From an image on this computer" },
        { value: "source", text: "From an image on the server, or at a URL" },
        { value: "device", text: "On a disk or partition of the server" },
      ]} />
      {from === "snapshot" && <SelectField label="Snapshot" value={snapshot} onChange={setSnapshot}
        choices={(snapshots ?? []).map((one) => ({ value: one.name,
          text: `${one.name} (${bytes(one.size_bytes)})` }))} />}
      {from === "file" && <div className="field">
        <label htmlFor="image">Image</label>
        <input id="image" type="file" required accept=".img,.raw,.qcow2,.vhd,.vhdx,.vdi,.vmdk,.ova,.iso"
               onChange={(event) => setFile(event.currentTarget.files?.[0] ?? null)} />
        <p className="help">raw, qcow2, VHD, VHDX, VDI, VMDK or OVA, in one file</p>
      </div>}
      {from === "source" && <TextField label="File or URL" value={source} onChange={setSource} required
        placeholder="/srv/images/debian.qcow2"
          help="raw, qcow2, VHD, VHDX, VDI, VMDK or OVA, also compressed. It goes on when this page is closed." />}
      {sent !== null && file && <Meter share={sent / file.size} text="Sent" />}
      {from === "device" ? <>
        <TextField label="Device" value={device} onChange={setDevice} required placeholder="/dev/disk/by-id/…"
                   help="Byte for byte. It has to be blank, and nothing else may use it." />
        <SwitchField label="Keep what is on it" value={adopt} onChange={setAdopt} />
      </> : <TextField label="Size" value={size} onChange={setSize} required={from === "empty"}
                       placeholder="as large as its content"
                         help="Takes only the space of what is written. It can grow later." />}
      {from !== "device" && field}
      {from !== "file" && from !== "source" &&
        <details><summary>Limits</summary><LimitFields draft={draft} onChange={setDraft} /></details>}
    </FormDialog>
  );
}
