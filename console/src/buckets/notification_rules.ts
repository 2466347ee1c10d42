// The rules of a bucket's NotificationConfiguration. A rule keeps its XML, so the others survive a change as they are.
import { all, branch, find, leaf, textAt, Tree } from "../api/xml";

export interface Rule {
  id: string;
  destination: string; // an ARN
  events: string[];
  prefix: string;
  suffix: string;
}

// AWS's filters are URL-encoded, those of MinIO's webhooks are not.
const isWebhook = (arn: string) => arn.startsWith("arn:minio:");

function decoded(text: string): string {
  try {
    return decodeURIComponent(text.replace(/\+/g, " "));
  } catch {
    return text;
  }
}

export function ruleOf(tree: Tree): Rule {
  const destination = textAt(tree, "Queue") || textAt(tree, "Topic");
  const filters = all(find(find(tree, "Filter"), "S3Key"), "FilterRule");
  const filter = (name: string) => {
    const value = textAt(filters.find((one) => textAt(one, "Name").toLowerCase() === name), "Value");
    return isWebhook(destination) ? value : decoded(value);
  };
  return {
    id: textAt(tree, "Id"), destination, events: all(tree, "Event").map((one) => one.text),
    prefix: filter("prefix"), suffix: filter("suffix"),
  };
}

export function treeOf(rule: Rule): Tree {
  const kind = /^arn:[^:]*:sns:/.test(rule.destination) ? "Topic" : "Queue";
  const filter = (name: string, value: string) => value !== "" && branch("FilterRule", leaf("Name", name),
    leaf("Value", isWebhook(rule.destination) ? value : encodeURIComponent(value).replace(/%2F/g, "/")));
  const filters = branch("S3Key", filter("prefix", rule.prefix), filter("suffix", rule.suffix));
  return branch(`${kind}Configuration`, rule.id !== "" && leaf("Id", rule.id), leaf(kind, rule.destination),
                ...rule.events.map((one) => leaf("Event", one)), filters.items.length > 0 && branch("Filter", filters));
}
