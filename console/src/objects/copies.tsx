// Whether every stored copy of an object is good: read and verified now.
import { useState } from "react";
import type { Receipt } from "control-api";
import { control } from "../api/control";
import { session } from "../app/session";
import { useStore } from "../app/store";
import { useAction } from "../app/load";
import { changedSince } from "./shown";
import { Badge, Button, Problem } from "../ui/parts";

// The server verifies an object's latest version.
export function Copies({ bucket, name, etag, latest }: { bucket: string; name: string; etag: string; latest: boolean }) {
  const who = useStore(session);
  const [receipt, setReceipt] = useState<Receipt | undefined>(undefined);
  const { busy, error, run } = useAction();
  if (!who?.administrator) return null;
  if (!latest) return <p className="muted">Only the stored copies of the latest version can be verified here.</p>;
  const verify = () => run(async () => {
    setReceipt(undefined);
    const [got] = (await control("POST /v1/verify", { bucket, key: name })).objects;
    if (got?.etag && got.etag.replace(/"/g, "") !== etag) throw changedSince();
    setReceipt(got);
  });
  return (
    <section className="block">
      <h3>Stored copies</h3>
      <p className="muted">Reads every copy from its drive and compares the checksums.</p>
      <Button busy={busy} onClick={() => void verify()}>Verify now</Button>
      <Problem text={error || (receipt?.error ?? "")} />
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
