// The queues or the topics of one region, with their counts.
import { ReactNode, useState } from "react";
import { countsOf, listQueues, listSubscriptions, listTopics, queueAttributes } from "../api/queues";
import { useShortcuts } from "../app/keys";
import { useLoad } from "../app/load";
import { go, useRoute, withQuery } from "../app/route";
import { detailsOf } from "./details";
import { NewQueue, NewTopic } from "./new_dialogs";
import { Service, useScope } from "./scope";
import { TextField } from "../ui/fields";
import { FormDialog } from "../ui/form_dialog";
import { count } from "../ui/format";
import { Icon } from "../ui/icons";
import { Columns } from "../ui/order";
import { Button, Empty, Loading, Name, Notice, Problem } from "../ui/parts";
import { SortTitle, useSorted } from "../ui/sorting";

const shownMost = 100; // each costs a call for its counts

interface Row { name: string; counts: number[] | undefined }
interface Given {
  service: Service;
  noun: string;
  purpose: string;
  titles: string[]; // of the counts
  list: (region: string, signal: AbortSignal) => Promise<string[]>;
  countsOf: (name: string, signal: AbortSignal) => Promise<number[]>;
  dialog: (close: () => void) => ReactNode;
}

function RegionButton({ region }: { region: string }) {
  const route = useRoute();
  const [typed, setTyped] = useState<string | null>(null);
  const choose = async () => {
    go(withQuery(route, { region: typed?.trim() || undefined }));
    setTyped(null);
  };
  return (
    <>
      <Button kind="quiet" icon="settings" onClick={() => setTyped("")}>Region: {region}</Button>
      {typed !== null && <FormDialog title="Region" action="Show it" onClose={() => setTyped(null)} onSubmit={choose}>
        <TextField label="Region" value={typed} onChange={setTyped} focus placeholder="the server's"
                   help="Queues and topics are in the region of the client that made them, such as eu-west-1." />
      </FormDialog>}
    </>
  );
}

function List(given: Given) {
  const { service, noun, titles } = given;
  const { region, address } = useScope();
  const [typed, setTyped] = useState("");
  const filter = typed.trim();
  const [making, setMaking] = useState(false);
  const { data: all, error } = useLoad((signal) => given.list(region, signal), [service, region], 5000);
  const found = all?.filter((name) => name.toLowerCase().includes(filter.toLowerCase())) ?? [];
  const names = found.slice(0, shownMost);
  const counted = useLoad((signal) => detailsOf(names, (name) => given.countsOf(name, signal)), [region, names], 5000);
  const columns: Columns<Row> = { name: (one) => one.name };
  titles.forEach((title, at) => { columns[title.toLowerCase()] = (one) => one.counts?.[at] ?? -1; });
  const { order, sorted } = useSorted(names.map((name, at) => ({ name, counts: counted.data?.[at] })), columns);
  useShortcuts([{ keys: "n", text: `New ${noun}`, run: () => setMaking(true) }]);
  return (
    <>
      <div className="bar">
        <label className="search"><Icon name="search" size={18} />
          <input type="search" placeholder={`Find a ${noun}`} aria-label={`Find a ${noun}`} value={typed}
                 onChange={(event) => setTyped(event.currentTarget.value)} /></label>
        <div className="actions">
          <RegionButton region={region} />
          <Button kind="primary" icon="plus" onClick={() => setMaking(true)}>New {noun}</Button>
        </div>
      </div>
      <Problem text={error || counted.error} />
      {error && !all && <p className="muted">{filter
        ? <a href={address(service, filter)}>Open the {noun} <Name>{filter}</Name></a>
        : `To open a ${noun} without the right to list them, type its name above.`}</p>}
      {found.length > shownMost && <Notice>This list shows and sorts the first {shownMost} of {count(found.length)}.
        Type a part of a name to find the others.</Notice>}
      {!all ? !error && <Loading /> : names.length === 0 ? (
        <Empty icon="queue" title={filter ? `No ${noun} has this in its name` : `No ${noun}s in ${region}`}>
          {!filter && <p>{given.purpose}</p>}
        </Empty>
      ) : (
        <table className="table links counts">
          <thead><tr><SortTitle order={order} by="name">Name</SortTitle>
            {titles.map((title, at) =>
              <SortTitle key={title} order={order} by={title.toLowerCase()} wideOnly={at > 1}>{title}</SortTitle>)}
          </tr></thead>
          <tbody>{sorted.map(({ name, counts }) => (
            <tr key={name}>
              <td><a className="main_link" href={address(service, name)}>
                <Icon name={service === "sqs" ? "queue" : "topic"} /><Name>{name}</Name></a></td>
              {titles.map((title, at) => <td key={title} className={at > 1 ? "wide_only" : undefined}>
                {counts ? count(counts[at] ?? 0) : "–"}</td>)}
            </tr>
          ))}</tbody>
        </table>
      )}
      {making && given.dialog(() => setMaking(false))}
    </>
  );
}

export function QueueList() {
  const { region } = useScope();
  return <List service="sqs" noun="queue" titles={["Visible", "In flight", "Delayed"]} list={listQueues}
               purpose="An SQS queue keeps messages, such as a bucket's events, until a program deletes them."
               countsOf={async (name, signal) => {
                 const { visible, inFlight, delayed } = countsOf(await queueAttributes(region, name, signal));
                 return [visible, inFlight, delayed];
               }}
               dialog={(close) => <NewQueue onClose={close} />} />;
}

export function TopicList() {
  const { region, arn } = useScope();
  return <List service="sns" noun="topic" titles={["Subscriptions"]} list={listTopics}
               purpose="An SNS topic passes each message on to the queues and HTTP endpoints that subscribe to it."
               countsOf={async (name, signal) => [(await listSubscriptions(region, arn("sns", name), signal)).length]}
               dialog={(close) => <NewTopic onClose={close} />} />;
}
