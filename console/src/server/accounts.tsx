// Accounts, each with buckets and users of its own.
import { useState } from "react";
import type { Account } from "control-api";
import { control, listAccounts } from "../api/control";
import { useAction, useLoad } from "../app/load";
import { address } from "../app/route";
import { NewKeys, ShownKeys } from "./new_user";
import { Button, Loading, Problem } from "../ui/parts";
import { TextField } from "../ui/fields";
import { confirm } from "../ui/confirm";
import { FormDialog } from "../ui/form_dialog";
import { SortTitle, useSorted } from "../ui/sorting";

function NewAccount({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState("");
  const [keys, setKeys] = useState<NewKeys | null>(null);
  const make = async () => setKeys(await control("POST /v1/accounts", { name }));
  if (keys) return <ShownKeys keys={keys} onClose={onClose} title={`Keys of the account ${name}`} />;
  return (
    <FormDialog title="New account" action="Make account" onClose={onClose} onSubmit={make}>
      <TextField label="Name" value={name} onChange={setName} required focus
                 help="Its buckets and users are apart from all others." />
    </FormDialog>
  );
}

export function Accounts() {
  const { data, error, reload } = useLoad(listAccounts, []);
  const [making, setMaking] = useState(false);
  const { busy, error: problem, run } = useAction();
  const isOwners = (one: Account) => one === data?.[0];
  const { order, sorted } = useSorted(data, { name: (one) => (isOwners(one) ? "" : one.name), number: (one) => one.id });
  const remove = async (one: Account) => {
    if (await confirm({
      title: `Delete the account ${one.name}?`, action: "Delete it", typed: one.name,
      text: <p>Its users and keys go too. It may own no bucket.</p>,
    })) await run(async () => { await control("DELETE /v1/accounts/{name}", { name: one.name }); reload(); });
  };
  return (
    <>
      <div className="bar">
        <p className="muted">Teams that should not see each other's buckets get accounts of their own.</p>
        <div className="actions"><Button icon="plus" onClick={() => setMaking(true)}>New account</Button></div>
      </div>
      <Problem text={error || problem} />
      {!data ? !error && <Loading /> : <table className="table links">
        <thead><tr><SortTitle order={order} by="name">Name</SortTitle>
          <SortTitle order={order} by="number">Number</SortTitle><th /></tr></thead>
        <tbody>{sorted.map((one) => (
          <tr key={one.id}>
            <td><a className="main_link"
              href={address(["server", "users"], { account: isOwners(one) ? undefined : one.id })}>
              {isOwners(one) ? "The owner's account" : one.name}</a></td>
            <td><code>{one.id}</code></td>
            <td className="end">{!isOwners(one) && <Button kind="quiet" icon="trash" disabled={busy}
              label={`Delete ${one.name}`} onClick={() => void remove(one)} />}</td>
          </tr>
        ))}</tbody>
      </table>}
      {making && <NewAccount onClose={() => { setMaking(false); reload(); }} />}
    </>
  );
}
