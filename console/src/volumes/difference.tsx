// Where two snapshots differ, as a map of the volume.
import { useState } from "react";
import type { Snapshot } from "control-api";
import { control } from "../api/control";
import { useLoad } from "../app/load";
import { Dialog, Loading, Name, Problem } from "../ui/parts";
import { SelectField } from "../ui/fields";
import { bytes, fullTime, plural } from "../ui/format";

export function Difference({ of, others, onClose }: { of: Snapshot; others: Snapshot[]; onClose: () => void }) {
  const before = others.find((one) => one.id === of.parent_id) ?? others[0];
  const [other, setOther] = useState(before?.name ?? "");
  const { data, error } = useLoad(() =>
    control("POST /v1/snapshots/diff", { from: other, to: of.name }), [other, of.name]);
  const size = of.size_bytes;
  return (
    <Dialog title={<>What changed in <Name>{of.name}</Name></>} onClose={onClose} wide>
      <SelectField label="Since" value={other} onChange={setOther} choices={others.map((one) =>
        ({ value: one.name, text: `${one.name}, ${fullTime(one.created_ms)}` }))} />
      <Problem text={error} />
      {!data ? !error && <Loading what="Comparing" /> : <>
        {data.changed_bytes === 0 ? <p>Nothing changed.</p> : <p><strong>
          {bytes(data.changed_bytes)}</strong> of {bytes(size)} differ, in{" "}
          {data.complete ? "" : "more than "}{plural(data.ranges.length, "range")}.</p>}
        <svg className="map" viewBox="0 0 1000 40" preserveAspectRatio="none" role="img"
             aria-label="Where in the volume the changes are">
          {data.ranges.map((one) => <rect key={one.offset} x={(one.offset / size) * 1000} y={0} height={40}
                                          width={Math.max(1, (one.length / size) * 1000)} />)}
        </svg>
        <div className="map_ends"><span>0</span><span>{bytes(size)}</span></div>
      </>}
    </Dialog>
  );
}
