// Whether every stored copy of an object is good: read and verified now.
import { useState } from "react";
import type { Receipt } from "control-api";
import { control } from "../api/control";
import { session } from "../app/session";
import { useStore } from "../app/store";
import { useAction } from "../app/load";
import { Badge, Button, Problem } from "../ui/parts";

export function Copies({ bucket, name }: { bucket: string; name: string }) {
  const who = useStore(session);
  const [receipt, setReceipt] = useState<Receipt | undefined>(undefined);
  const { busy, error, run } = useAction();
  if (!who?.administrator) return null;
  return (
    <section className="block">
      <h3>Stored copies</h3>
      <p className="muted">Reads every copy from its drive and compares the checksums.</p>
      <Button busy={busy} onClick={() => void run(async () =>
        setReceipt((await control("POST /v1/verify", { bucket, key: name })).objects[0]))}>
        Verify now</Button>
      <Problem text={error} />
      {receipt && <ul className="plain">{receipt.copies.map((one) => {
        const good = one.row === "good" && one.data === "good";
        return <li key={one.drive_id}>
          <Badge kind={good ? "good" : "bad"}>{good ? "good" : one.data !== "good" ? one.data : one.row}</Badge>
            {" "}
          <code>{one.drive}</code> {one.error && <span className="muted">{one.error}</span>}
        </li>;
      })}</ul>}
    </section>
  );
}
