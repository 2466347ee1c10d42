// Sends a message to a queue, or publishes one to a topic.
import { useState } from "react";
import { Pair } from "../api/objects";
import { messageAttributeForm, sns, sqs } from "../api/queues";
import { Service, useScope } from "./scope";
import { PairsField, TextField } from "../ui/fields";
import { FormDialog } from "../ui/form_dialog";
import { tell } from "../ui/parts";

export function SendDialog({ service, name, onClose }: { service: Service; name: string; onClose: () => void }) {
  const { region, arn } = useScope();
  const [body, setBody] = useState("");
  const [delay, setDelay] = useState("");
  const [subject, setSubject] = useState("");
  const [pairs, setPairs] = useState<Pair[]>([]);
  const toQueue = service === "sqs";
  const send = async () => {
    const attributes = messageAttributeForm(service, pairs);
    await (toQueue
      ? sqs(region, "SendMessage", { QueueUrl: name, MessageBody: body, DelaySeconds: delay || undefined, ...attributes })
      : sns(region, "Publish", { TopicArn: arn("sns", name), Message: body, Subject: subject || undefined, ...attributes }));
    tell(toQueue ? "The message is sent" : "The message is published");
    onClose();
  };
  return (
    <FormDialog title={toQueue ? "Send a message" : "Publish a message"} action={toQueue ? "Send" : "Publish"}
                onClose={onClose} onSubmit={send}>
      <TextField label="Body" value={body} onChange={setBody} rows={6} required focus />
      {toQueue ? <TextField label="Delay in seconds" type="number" min={0} max={900} value={delay} onChange={setDelay}
                            placeholder="the queue's" />
        : <TextField label="Subject" value={subject} onChange={setSubject} placeholder="none" />}
      <PairsField label="Attributes" pairs={pairs} onChange={setPairs} limit={10} />
    </FormDialog>
  );
}
