// The account and region whose queues and topics are shown, and the addresses of their pages.
import { arnText, parseArn } from "../api/queues";
import { address, useRoute } from "../app/route";
import { info, session } from "../app/session";
import { useStore } from "../app/store";
import { Name } from "../ui/parts";

export type Service = "sqs" | "sns";

export interface Scope {
  region: string;
  arn: (service: Service, name: string) => string;
  address: (service: Service, name?: string) => string;
}

// The region is "" for the moment until the server has named its own.
export function useScope(): Scope {
  const asked = useRoute().query.get("region") || undefined;
  const own = useStore(info)?.region ?? "";
  const account = useStore(session)?.account ?? "";
  const region = asked ?? own;
  return {
    region,
    arn: (service, name) => arnText({ service, region, account, name }),
    address: (service, name) => address(["queues", service, ...name ? [name] : []], { region: asked }),
  };
}

// A link to a queue or topic of the session's account. Any other destination is text.
export function Destination({ arn }: { arn: string }) {
  const account = useStore(session)?.account;
  const own = useStore(info)?.region;
  const parsed = parseArn(arn);
  if (!parsed || parsed.account !== account) return <Name>{arn}</Name>;
  const { service, name, region } = parsed;
  return (
    <a href={address(["queues", service, name], { region: region === own ? undefined : region })} title={arn}>
      {service === "sqs" ? "queue" : "topic"} <Name>{name}</Name>{region !== own && ` (${region})`}</a>
  );
}
