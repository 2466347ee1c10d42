// Buckets' events that are not delivered yet: for each target how many wait and why, and the refused ones.
import { useState } from "react";
import type { ParkedEvent, TargetState } from "control-api";
import { control } from "../api/control";
import { useAction, useLoad } from "../app/load";
import { confirm } from "../ui/confirm";
import { count, fullTime, plural } from "../ui/format";
import { Badge, Button, Empty, Loading, Name, Problem, tell } from "../ui/parts";
import { SortTitle, useSorted } from "../ui/sorting";

const beatMs = 2000;

function Parked({ turn, changed }: { turn: number; changed: () => void }) {
  const [after, setAfter] = useState<string | undefined>(undefined);
  const { data, error, reload } = useLoad(() => control("POST /v1/events/parked", { after }), [after, turn], beatMs);
  const { busy, error: problem, run } = useAction(() => { reload(); changed(); });
  const drop = async (one: ParkedEvent) => {
    if (await confirm({ title: "Drop this event?", action: "Drop it",
      text: <p><Name>{one.target}</Name> will never get the event for <Name>{one.key}</Name>.</p>,
    })) await run(() => control("POST /v1/events/parked/drop", { id: one.id }));
  };
  return (
    <>
      <h2>Parked events</h2>
      <p className="muted">Their target refused them. They are tried again in turn, and hold back only later events
        of the same key.</p>
      <Problem text={error || problem} />
      {!data ? !error && <Loading /> : <table className="table fold wrapped">
        <thead><tr><th scope="col">Object</th><th scope="col">Target and reason</th><th /></tr></thead>
        <tbody>{data.events.map((one) => (
          <tr key={one.id}>
            <td><Name>{`${one.bucket}/${one.key}`}</Name><small>{one.event}, {fullTime(one.time)}</small></td>
            <td><Name>{one.target}</Name><small><Name>{one.reason}</Name></small></td>
            <td className="end"><Button kind="quiet" icon="trash" label={`Drop the event for ${one.key}`}
                                        disabled={busy} onClick={() => void drop(one)} /></td>
          </tr>
        ))}</tbody>
      </table>}
      {(after || data?.next) && <div className="actions">
        <Button disabled={!after} onClick={() => setAfter(undefined)}>First page</Button>
        <Button disabled={!data?.next} onClick={() => setAfter(data?.next)}>Next page</Button>
      </div>}
    </>
  );
}

export function Events() {
  const { data, error, reload } = useLoad(() => control("GET /v1/events"), [], beatMs);
  const { busy, error: problem, run } = useAction(reload);
  const [drops, setDrops] = useState(0);
  const { order, sorted } = useSorted(data?.targets.filter((one) => one.waiting > 0 || one.error), {
    name: (one) => one.target, waiting: (one) => one.waiting, error: (one) => one.error,
  }, "-waiting");
  const drop = async (one: TargetState) => {
    if (!await confirm({ title: "Drop the waiting events?", action: "Drop them",
      text: <p><Name>{one.target}</Name> will never get the events that wait for it now. Later events are
        stored again, until you remove the bucket's notification.</p> })) return;
    await run(async () => {
      const { dropped } = await control("POST /v1/events/drop", { target: one.target });
      setDrops(drops + 1);
      tell(`${plural(dropped, "event")} dropped`);
    });
  };
  if (!data) return error ? <Problem text={error} /> : <Loading />;
  return (
    <>
      <div className="bar">
        <p className="muted">Since the server's start: {count(data.delivered)} delivered, {count(data.dropped)} dropped,{" "}
          {plural(data.failures, "failed attempt")}.</p>
        <Button icon="refresh" busy={busy} disabled={data.waiting === 0}
                onClick={() => void run(() => control("POST /v1/events/retry"))}>Retry now</Button>
      </div>
      <Problem text={error || problem} />
      {sorted.length === 0 ? <Empty icon="check" title="No events are waiting">
        <p>A bucket's events wait here while their queue, topic or webhook is down or refuses them.</p></Empty>
      : <table className="table fold wrapped">
        <thead><tr><SortTitle order={order} by="name">Target</SortTitle>
          <SortTitle order={order} by="waiting">Backlog</SortTitle>
          <SortTitle order={order} by="error">Last error</SortTitle><th /></tr></thead>
        <tbody>{sorted.map((one) => (
          <tr key={one.target}>
            <td><Name>{one.target}</Name></td>
            <td className="whole">{plural(one.waiting, "event")} {one.full && <Badge kind="bad">full</Badge>}
              {one.parked > 0 && <small>{count(one.parked)} parked</small>}</td>
            <td>{one.error ? <Name>{one.error}</Name> : "–"}
              {one.failures > 0 && <small>{plural(one.failures, "failed attempt")}</small>}</td>
            <td className="end"><Button disabled={busy || one.waiting === 0} onClick={() => void drop(one)}>Drop…</Button></td>
          </tr>
        ))}</tbody>
      </table>}
      {data.parked > 0 && <Parked turn={drops} changed={reload} />}
    </>
  );
}
