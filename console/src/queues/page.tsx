// Queues, topics, and the events that wait for delivery.
import { useRoute } from "../app/route";
import { Events } from "./events";
import { QueueList, TopicList } from "./lists";
import { QueuePage } from "./queue";
import { useScope } from "./scope";
import { TopicPage } from "./topic";
import { Head, Loading, Tabs } from "../ui/parts";

export function QueuesPage({ administrator }: { administrator: boolean }) {
  const [, tab, name] = useRoute().parts;
  const scope = useScope();
  const at = tab === "sns" || (tab === "events" && administrator) ? tab : "sqs";
  if (name && at !== "events" && scope.region) {
    const key = `${scope.region}/${name}`;
    return at === "sqs" ? <QueuePage key={key} name={name} /> : <TopicPage key={key} name={name} />;
  }
  return (
    <>
      <Head title="Queues and topics" />
      <Tabs label="Queues and topics" tabs={[
        { to: scope.address("sqs"), text: "Queues", on: at === "sqs" },
        { to: scope.address("sns"), text: "Topics", on: at === "sns" },
        ...administrator ? [{ to: "#/queues/events", text: "Waiting events", on: at === "events" }] : [],
      ]} />
      {at === "events" ? <Events /> : !scope.region ? <Loading /> : at === "sns" ? <TopicList /> : <QueueList />}
    </>
  );
}
