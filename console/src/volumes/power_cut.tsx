// Cuts a volume's power, now or at a later write or flush, and shows what the last cut lost.
import { useState } from "react";
import type { CutVolume, PowerCut, Volume } from "control-api";
import { control } from "../api/control";
import { Failure } from "../api/http";
import { useAction, useLoad } from "../app/load";
import { confirm } from "../ui/confirm";
import { FormFoot, SelectField, TextField } from "../ui/fields";
import { bytes, count, plural } from "../ui/format";
import { Button, Empty, Facts, Name, Notice, Problem } from "../ui/parts";

const route = "/v1/volumes/{name}/power-cut";
const hasCache = (volume: Volume) => volume.layers.some((one) => /^volatile-cache(:|$)/.test(one));

const keeps = [
  { value: "none", text: "are all lost" }, { value: "random", text: "are lost, torn or kept at random" },
  { value: "all", text: "are all kept" },
];
const moments = [
  { value: "now", text: "Now" }, { value: "write", text: "During a later write" },
  { value: "flush", text: "Before a later flush" },
];

async function lastCut(name: string): Promise<PowerCut | null> {
  try {
    return await control(`GET ${route}`, { name });
  } catch (error) {
    if (error instanceof Failure && error.status === 404) return null;
    throw error;
  }
}

function CutForm({ volume, changed }: { volume: Volume; changed: () => void }) {
  const [keep, setKeep] = useState("none");
  const [seed, setSeed] = useState("");
  const [sector, setSector] = useState("4096");
  const [moment, setMoment] = useState("now");
  const [nth, setNth] = useState("1");
  const [more, setMore] = useState<string[]>([]);
  const { data: others = [] } = useLoad(async () => (await control("GET /v1/volumes")).volumes
    .filter((one) => one.name !== volume.name && hasCache(one)).map((one) => one.name), [volume.name]);
  const { busy, error, run } = useAction(changed);
  const random = keep === "random";
  const action = moment === "now" ? "Cut the power" : "Arm the cut";
  const cut = async () => {
    if (!await confirm({ title: `${action}?`, action: moment === "now" ? "Cut it" : "Arm it",
      text: <p>Unflushed writes of {[volume.name, ...more].join(", ")} {keeps.find((one) => one.value === keep)?.text}.
        Every connected client fails, and has to connect or attach again.</p> })) return;
    await run(() => control(`POST ${route}`, {
      name: volume.name, with: more, keep: keep as PowerCut["keep"],
      ...random && { seed: seed ? Number(seed) : undefined, sector_bytes: Number(sector) },
      at_write: moment === "write" ? Number(nth) : undefined, at_flush: moment === "flush" ? Number(nth) : undefined,
    }));
  };
  const { writes = 0, bytes: unflushed = 0 } = volume.unflushed ?? {};
  return (
    <form className="setting" onSubmit={(event) => { event.preventDefault(); void cut(); }}>
      <h2>Power cut</h2>
      <p className="lead">Unflushed now: {plural(writes, "write")}, {bytes(unflushed)}. Flushed data is never lost.</p>
      <SelectField label="Unflushed writes" value={keep} onChange={setKeep} choices={keeps} />
      {random && <div className="pair_fields">
        <TextField label="Seed" type="number" min={0} max={Number.MAX_SAFE_INTEGER} value={seed} onChange={setSeed}
                   placeholder="a new one" help="The same seed and writes leave the same bytes." />
        <SelectField label="Writes tear at multiples of" value={sector} onChange={setSector}
                     choices={["4096", "512"].map((value) => ({ value, text: `${value} bytes` }))} />
      </div>}
      <div className="pair_fields">
        <SelectField label="When" value={moment} onChange={setMoment} choices={moments} />
        {moment !== "now" && <TextField label={`Number of the ${moment}`} type="number" min={1} value={nth}
                                        onChange={setNth} required help="1 is the next one." />}
      </div>
      {others.length > 0 && <fieldset className="checks">
        <legend>At the same instant, also cut</legend>
        {others.map((name) => <label key={name}><input type="checkbox" checked={more.includes(name)} onChange={() =>
          setMore(more.includes(name) ? more.filter((one) => one !== name) : [...more, name])} /><Name>{name}</Name></label>)}
      </fieldset>}
      <FormFoot error={error}><Button submit kind="danger" icon="bolt" busy={busy}>{action}</Button></FormFoot>
    </form>
  );
}

function Losses({ one }: { one: CutVolume }) {
  const { dropped = 0, torn = 0, kept = 0, lost = [], attachments = [] } = one;
  return (
    <>
      <h3><Name>{one.name}</Name></h3>
      <p>Writes: {count(dropped)} dropped, {count(torn)} torn, {count(kept)} kept. {bytes(one.lost_bytes ?? 0)} lost.
        {Boolean(one.written_back) && ` ${plural(one.written_back ?? 0, "write")} had left the cache before the cut.`}</p>
      <Problem text={one.problem ?? ""} />
      {attachments.length > 0 && <Notice kind="warning">End the programs that use {attachments.join(", ")}, then
        run <code>strata volume attach {one.name}</code>.</Notice>}
      {lost.length > 0 && <div className="table_scroll" tabIndex={0}><table className="table tight">
        <thead><tr><th scope="col">{lost.length < dropped + torn ? `Oldest ${lost.length} lost` : "Lost"}</th>
          <th scope="col">Offset</th><th scope="col">Bytes</th><th scope="col">Kept</th></tr></thead>
        <tbody>{lost.map((write, at) => <tr key={at}><td>{write.op}</td><td>{count(write.offset)}</td>
          <td>{count(write.length)}</td><td>{count(write.kept_bytes)}</td></tr>)}</tbody>
      </table></div>}
    </>
  );
}

function LastCut({ name, cut, changed }: { name: string; cut: PowerCut; changed: () => void }) {
  const { busy, error, run } = useAction(changed);
  const rows: [string, string][] = [["Unflushed writes", keeps.find((one) => one.value === cut.keep)?.text ?? ""]];
  if (cut.keep === "random") rows.push(["Seed", String(cut.seed)], ["Sector size", `${cut.sector_bytes} bytes`]);
  if (cut.at_write) rows.push(["When", `during write ${count(cut.at_write)} after arming`]);
  if (cut.at_flush) rows.push(["When", `before flush ${count(cut.at_flush)} after arming`]);
  if (cut.state !== "done") rows.push(["Volumes", cut.volumes.map((one) => one.name).join(", ")]);
  return (
    <section className="block" aria-live="polite">
      <h2>{cut.state === "armed" ? "A cut is armed" : cut.state === "done" ? "The last cut" : "The last cut was cancelled"}</h2>
      <Facts rows={rows} />
      {cut.state === "done" && cut.volumes.map((one) => <Losses key={one.name} one={one} />)}
      {cut.state === "armed" &&
        <Button busy={busy} onClick={() => void run(() => control(`DELETE ${route}`, { name }))}>Cancel the cut</Button>}
      <Problem text={error} />
    </section>
  );
}

export function PowerCuts({ volume, changed }: { volume: Volume; changed: () => void }) {
  const { name } = volume;
  const cached = hasCache(volume);
  const { data, error, reload } = useLoad(async () => (cached ? lastCut(name) : null), [name, cached], 2000);
  const { busy, error: problem, run } = useAction(changed);
  const both = () => { reload(); changed(); };
  const addCache = () => run(() =>
    control("POST /v1/volumes/{name}/set", { name, layers: [...volume.layers, "volatile-cache"] }));
  return (
    <>
      <Problem text={error || problem} />
      {!cached ? <Empty icon="bolt" title="This volume has no write cache to lose">
        <p>With the layer volatile-cache, a power cut loses the writes that were not flushed, as on a real disk.</p>
        <Button kind="primary" busy={busy} onClick={() => void addCache()}>Add the layer</Button>
      </Empty> : <div className="grid">
        <CutForm volume={volume} changed={both} />
        {data && <LastCut name={name} cut={data} changed={both} />}
      </div>}
    </>
  );
}
