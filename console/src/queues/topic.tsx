// One topic and its subscriptions.
import { useState } from "react";
import { Attributes, listSubscriptions, sns, snsAttributes, Subscription } from "../api/queues";
import { useAction, useLoad } from "../app/load";
import { go } from "../app/route";
import { detailsOf } from "./details";
import { NewSubscription } from "./new_dialogs";
import { Destination, useScope } from "./scope";
import { SendDialog } from "./send";
import { confirm } from "../ui/confirm";
import { jsonDocument } from "../ui/json";
import { Badge, Button, CopyLine, Head, Loading, Name, Problem, tell } from "../ui/parts";
import { SortTitle, useSorted } from "../ui/sorting";
import { TextView } from "../ui/text_view";

interface Described extends Subscription { attributes: Attributes | undefined }

async function describeSubscriptions(region: string, topic: string, signal: AbortSignal): Promise<Described[]> {
  const listed = await listSubscriptions(region, topic, signal);
  const details = await detailsOf(listed, async ({ arn }) =>
    arn ? snsAttributes(region, "Subscription", arn, signal) : undefined);
  return listed.map((one, at) => ({ ...one, attributes: details[at] }));
}

function Subscriptions({ list, busy, end }: { list: Described[]; busy: boolean; end: (one: Described) => void }) {
  const { order, sorted } = useSorted(list, { name: (one) => one.endpoint });
  if (list.length === 0) return <p className="muted">There are none, so published messages are dropped.</p>;
  return (
    <table className="table fold wrapped">
      <thead><tr><SortTitle order={order} by="name">Delivers to</SortTitle><th scope="col">Filter</th><th /></tr></thead>
      <tbody>{sorted.map((one, at) => {
        const filter = one.attributes?.get("FilterPolicy");
        return (
          <tr key={one.arn ?? at}>
            <td><Destination arn={one.endpoint} />{" "}
              {!one.arn && <Badge kind="warning">not confirmed yet</Badge>}
              {one.attributes?.get("RawMessageDelivery") === "true" && <Badge>raw</Badge>}</td>
            <td>{filter ? <><pre className="text_preview">{jsonDocument(filter)}</pre>
              {one.attributes?.get("FilterPolicyScope") === "MessageBody" && <small>on the body</small>}</>
              : one.attributes ? "all messages" : "–"}</td>
            <td className="end">{one.arn &&
              <Button kind="quiet" disabled={busy} onClick={() => end(one)}>Unsubscribe</Button>}</td>
          </tr>
        );
      })}</tbody>
    </table>
  );
}

export function TopicPage({ name }: { name: string }) {
  const { region, address, arn } = useScope();
  const topic = arn("sns", name);
  const { data: attributes } = useLoad((signal) => snsAttributes(region, "Topic", topic, signal), [topic]);
  const { data, error, reload } = useLoad((signal) => describeSubscriptions(region, topic, signal), [topic], 5000);
  const [dialog, setDialog] = useState<"publish" | "subscribe" | null>(null);
  const { busy, error: problem, run } = useAction();
  const end = async (one: Described) => {
    if (!await confirm({ title: "End this subscription?", action: "End it",
      text: <p><Name>{one.endpoint}</Name> gets no more messages from this topic.</p> })) return;
    if (await run(() => sns(region, "Unsubscribe", { SubscriptionArn: one.arn }))) reload();
  };
  const remove = async () => {
    if (!await confirm({ title: <>Delete <Name>{name}</Name>?</>, action: "Delete the topic",
      text: <p>Its subscriptions end. Their queues stay.</p> })) return;
    if (!await run(() => sns(region, "DeleteTopic", { TopicArn: topic }))) return;
    tell(`${name} is deleted`);
    go(address("sns"));
  };
  const policy = attributes?.get("Policy");
  return (
    <>
      <Head title={<Name>{name}</Name>} back={{ to: address("sns"), text: "Topics" }}>
        <Button icon="trash" kind="quiet" disabled={busy} onClick={() => void remove()}>Delete</Button>
        <Button icon="plus" kind="primary" onClick={() => setDialog("publish")}>Publish a message</Button>
      </Head>
      <Problem text={problem || error} />
      <div className="bar">
        <h2>Subscriptions</h2>
        <Button icon="plus" onClick={() => setDialog("subscribe")}>New subscription</Button>
      </div>
      {!data ? !error && <Loading /> : <Subscriptions list={data} busy={busy} end={(one) => void end(one)} />}
      {attributes && <section className="block">
        <h2>For clients</h2>
        <CopyLine label="ARN" text={topic} />
        {policy && <details><summary>Policy</summary><TextView text={policy} /></details>}
      </section>}
      {dialog === "publish" && <SendDialog service="sns" name={name} onClose={() => setDialog(null)} />}
      {dialog === "subscribe" && <NewSubscription topic={topic} onClose={() => { setDialog(null); reload(); }} />}
    </>
  );
}
