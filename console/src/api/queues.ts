// SQS and SNS calls, in the query protocol. The server signs them with the session's key.
import { call } from "./http";
import { Pair } from "./objects";
import { all, find, readTree, textAt, Tree } from "./xml";

type Form = Record<string, string | undefined>;
export type Attributes = Map<string, string>;

// region: "" is the server's.
async function post(path: string, region: string, action: string, given: Form,
                    signal?: AbortSignal): Promise<Tree | undefined> {
  const form = new URLSearchParams({ Action: action });
  for (const [name, value] of Object.entries(given)) if (value !== undefined) form.set(name, value);
  const response = await call(`/console/queues/${path}?region=${encodeURIComponent(region)}`, {
    method: "POST", body: form.toString(), signal,
    headers: { "Content-Type": "application/x-www-form-urlencoded; charset=utf-8" },
  });
  return find(readTree(await response.text()), action + "Result");
}

export const sqs = (region: string, action: string, given: Form, signal?: AbortSignal) =>
  post("sqs", region, action, given, signal);
export const sns = (region: string, action: string, given: Form, signal?: AbortSignal) =>
  post("sns", region, action, given, signal);

async function allPages(read: (token: string | undefined) => Promise<Tree | undefined>,
                        itemsOf: (page: Tree | undefined) => Tree[]): Promise<Tree[]> {
  const out: Tree[] = [];
  let token: string | undefined;
  do {
    const page = await read(token);
    out.push(...itemsOf(page));
    token = textAt(page, "NextToken") || undefined;
  } while (token);
  return out;
}

const attributesOf = (pairs: Tree[], name = "Name", value = "Value"): Attributes =>
  new Map(pairs.map((one) => [textAt(one, name), textAt(one, value)]));

// Leaves out the attributes without a value.
export function attributeForm(service: "sqs" | "sns", attributes: Form): Form {
  const [list, name, value] = service === "sqs" ? ["Attribute", "Name", "Value"] : ["Attributes.entry", "key", "value"];
  return Object.fromEntries(Object.entries(attributes).filter(([, text]) => text).flatMap(([key, text], at) =>
    [[`${list}.${at + 1}.${name}`, key], [`${list}.${at + 1}.${value}`, text]]));
}

export function messageAttributeForm(service: "sqs" | "sns", pairs: Pair[]): Form {
  return Object.fromEntries(pairs.filter((one) => one.name || one.value).flatMap((one, at) => {
    const entry = `${service === "sqs" ? "MessageAttribute" : "MessageAttributes.entry"}.${at + 1}`;
    return [[`${entry}.Name`, one.name], [`${entry}.Value.DataType`, "String"],
      [`${entry}.Value.StringValue`, one.value]];
  }));
}

export interface Arn { service: string; region: string; account: string; name: string }
export function parseArn(text: string): Arn | undefined {
  const [, service, region = "", account = "", name = ""] = /^arn:aws:(sqs|sns):([\w-]+):(\d+):([\w-]+)$/.exec(text) ?? [];
  return service ? { service, region, account, name } : undefined;
}
export const arnText = (arn: Arn) => `arn:aws:${arn.service}:${arn.region}:${arn.account}:${arn.name}`;

export async function listQueues(region: string, signal?: AbortSignal): Promise<string[]> {
  const urls = await allPages((NextToken) => sqs(region, "ListQueues", { MaxResults: "1000", NextToken }, signal),
                              (page) => all(page, "QueueUrl"));
  return urls.map((one) => one.text.slice(one.text.lastIndexOf("/") + 1));
}

export async function queueAttributes(region: string, name: string, signal?: AbortSignal): Promise<Attributes> {
  const result = await sqs(region, "GetQueueAttributes", { QueueUrl: name, "AttributeName.1": "All" }, signal);
  return attributesOf(all(result, "Attribute"));
}

export interface Counts { visible: number; inFlight: number; delayed: number }
export function countsOf(attributes: Attributes): Counts {
  const number = (kind: string) => Number(attributes.get("ApproximateNumberOfMessages" + kind) ?? 0);
  return { visible: number(""), inFlight: number("NotVisible"), delayed: number("Delayed") };
}

export interface Message {
  id: string;
  body: string;
  system: Attributes;
  attributes: (Pair & { type: string })[];
}

// The oldest visible messages. They stay as they are, and no receive is counted.
export async function peekMessages(region: string, name: string, signal?: AbortSignal): Promise<Message[]> {
  const result = await post("peek", region, "ReceiveMessage",
                            { QueueUrl: name, "AttributeName.1": "All", "MessageAttributeName.1": "All" }, signal);
  return all(result, "Message").map((one) => ({
    id: textAt(one, "MessageId"), body: textAt(one, "Body"), system: attributesOf(all(one, "Attribute")),
    attributes: all(one, "MessageAttribute").map((each) => ({
      name: textAt(each, "Name"), type: textAt(each, "Value", "DataType"),
      value: textAt(each, "Value", "StringValue") || textAt(each, "Value", "BinaryValue"),
    })),
  }));
}

export async function listTopics(region: string, signal?: AbortSignal): Promise<string[]> {
  const topics = await allPages((NextToken) => sns(region, "ListTopics", { NextToken }, signal),
                                (page) => all(find(page, "Topics"), "member"));
  return topics.map((one) => parseArn(textAt(one, "TopicArn"))?.name ?? "");
}

// Of a topic or a subscription.
export async function snsAttributes(region: string, kind: "Topic" | "Subscription", arn: string,
                                    signal?: AbortSignal): Promise<Attributes> {
  const result = await sns(region, `Get${kind}Attributes`, { [`${kind}Arn`]: arn }, signal);
  return attributesOf(all(find(result, "Attributes"), "entry"), "key", "value");
}

export interface Subscription { arn: string | undefined; endpoint: string } // no ARN until it is confirmed
export async function listSubscriptions(region: string, topic: string, signal?: AbortSignal): Promise<Subscription[]> {
  const found = await allPages(
    (NextToken) => sns(region, "ListSubscriptionsByTopic", { TopicArn: topic, NextToken }, signal),
    (page) => all(find(page, "Subscriptions"), "member"));
  return found.map((one) => {
    const arn = textAt(one, "SubscriptionArn");
    return { arn: arn.startsWith("arn:") ? arn : undefined, endpoint: textAt(one, "Endpoint") };
  });
}
