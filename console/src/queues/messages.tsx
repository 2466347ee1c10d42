// The visible messages of a queue. Looking at them changes nothing.
import { ReactNode, useState } from "react";
import { Message } from "../api/queues";
import { bytes, fullTime, visibleName } from "../ui/format";
import { Dialog, Facts, Name } from "../ui/parts";
import { SortTitle, useSorted } from "../ui/sorting";
import { TextView } from "../ui/text_view";
import { Destination } from "./scope";
import { summaryOf } from "./summary";

const sentAt = (one: Message) => Number(one.system.get("SentTimestamp"));
const receives = (one: Message) => Number(one.system.get("ApproximateReceiveCount") ?? 0);

function MessageDialog({ message, onClose }: { message: Message; onClose: () => void }) {
  const { system } = message;
  const rows: [string, ReactNode][] = [
    ["Id", <code key="id">{message.id}</code>], ["Sent", fullTime(sentAt(message))],
    ["Size of the body", bytes(new Blob([message.body]).size)], ["Receives", receives(message)],
  ];
  const first = Number(system.get("ApproximateFirstReceiveTimestamp"));
  if (first) rows.push(["First received", fullTime(first)]);
  const source = system.get("DeadLetterQueueSourceArn");
  if (source) rows.push(["Dead letter of", <Destination key="source" arn={source} />]);
  for (const [name, label] of [["SenderId", "Sender"], ["MessageGroupId", "Group"], ["AWSTraceHeader", "Trace header"]] as const) {
    const value = system.get(name);
    if (value) rows.push([label, <Name key={name}>{value}</Name>]);
  }
  return (
    <Dialog title="Message" onClose={onClose} wide>
      <Facts rows={rows} />
      {message.attributes.length > 0 && <>
        <h3>Attributes</h3>
        <Facts rows={message.attributes.map((one) =>
          [one.name, <><Name>{one.value}</Name> <span className="muted">{visibleName(one.type)}</span></>])} />
      </>}
      <h3>Body</h3>
      <TextView text={message.body} />
    </Dialog>
  );
}

// The dialog keeps its message, which a consumer may take from the queue meanwhile.
export function Messages({ messages }: { messages: Message[] }) {
  const [shown, setShown] = useState<Message | null>(null);
  const { order, sorted } = useSorted(messages, { sent: sentAt, body: (one) => summaryOf(one.body), receives }, "sent");
  return (
    <>
      {messages.length > 0 && <table className="table tight links messages fold">
        <thead><tr><SortTitle order={order} by="body">Body</SortTitle><SortTitle order={order} by="sent">Sent</SortTitle>
          <SortTitle order={order} by="receives" wideOnly>Receives</SortTitle></tr></thead>
        <tbody>{sorted.map((one, at) => (
          <tr key={`${one.id} ${at}`}>
            <td><button type="button" className="beginning" onClick={() => setShown(one)}>
              <Name>{summaryOf(one.body)}</Name></button></td>
            <td>{fullTime(sentAt(one))}</td><td className="wide_only">{receives(one)}</td>
          </tr>
        ))}</tbody>
      </table>}
      {shown && <MessageDialog message={shown} onClose={() => setShown(null)} />}
    </>
  );
}
