// The fault rules, with how often each has hit.
import { useState } from "react";
import type { FaultInfo } from "control-api";
import { control } from "../api/control";
import { useAction, useLoad } from "../app/load";
import { emulationChanged } from "./banner";
import { NewFault } from "./new_fault";
import { isUsedUp, oddsText, patternsOf, settingsText } from "./rules";
import { traceAddress } from "../server/trace";
import { apiName } from "../ui/api_names";
import { confirm } from "../ui/confirm";
import { count, plural } from "../ui/format";
import { Badge, Button, Empty, Loading, Name, Problem } from "../ui/parts";
import { SortTitle, useSorted } from "../ui/sorting";

function Row({ one, busy, onRemove }: { one: FaultInfo; busy: boolean; onRemove: () => void }) {
  const patterns = patternsOf(one);
  return (
    <tr>
      <td><span className="muted">{one.id}</span> <strong>{one.effect}</strong> {settingsText(one)}
        {one.origin && <small>made by {one.origin}</small>}</td>
      <td className="patterns">{patterns.length === 0 ? "all requests" : patterns.map(([name, value]) =>
        <div key={name}><span className="muted">{name}</span> <Name>{name === "api" ? apiName(value) : value}</Name></div>)}</td>
      <td>{oddsText(one)} {isUsedUp(one) && <Badge>used up</Badge>}</td>
      <td>{one.hits ? <a href={traceAddress(`rule:${one.id}`)}>{plural(one.hits, "hit")}</a> : "0 hits"}
        {" "}<span className="muted">of {count(one.matched)}</span></td>
      <td className="end">
        <Button kind="quiet" icon="trash" label={`Remove rule ${one.id}`} disabled={busy} onClick={onRemove} /></td>
    </tr>
  );
}

export function Faults() {
  const { data, error, reload } = useLoad(async () => (await control("GET /v1/faults")).faults, [], 2000);
  const [adding, setAdding] = useState(false);
  const { busy, error: problem, run } = useAction();
  const { order, sorted } = useSorted(data, { rule: (one) => Number(one.id), hits: (one) => one.hits }, "rule");
  const changed = () => {
    reload();
    emulationChanged();
  };
  const removeAll = async () => {
    if (!await confirm({ title: "Remove all rules?", action: "Remove the rules",
      text: <p>This includes the rules of tests that are running now.</p> })) return;
    await run(() => control("DELETE /v1/faults"));
    changed();
  };
  return (
    <>
      <div className="bar">
        <p className="muted">Rules make clients' requests fail. They spare the console and never harm stored data.</p>
        <div className="actions">
          <Button kind="danger" disabled={busy || !data?.length} onClick={() => void removeAll()}>Remove all</Button>
          <Button kind="primary" icon="plus" onClick={() => setAdding(true)}>New rule</Button>
        </div>
      </div>
      <Problem text={error || problem} />
      {!data ? !error && <Loading /> : data.length === 0 ? <Empty icon="bolt" title="No fault rules">
        <p>Add one to see how a program takes errors, delays and lost responses. Rules last until the server
          stops or is reset.</p></Empty>
      : <table className="table fold faults">
        <thead><tr>
          <SortTitle order={order} by="rule">Rule</SortTitle><th scope="col">Matches</th><th scope="col">How often</th>
          <SortTitle order={order} by="hits">Hits</SortTitle><th /></tr></thead>
        <tbody>{sorted.map((one) => <Row key={one.id} one={one} busy={busy}
          onRemove={() => void run(() => control("DELETE /v1/faults/{id}", { id: one.id })).then(changed)} />)}</tbody>
      </table>}
      {adding && <NewFault onClose={() => { setAdding(false); changed(); }} />}
    </>
  );
}
