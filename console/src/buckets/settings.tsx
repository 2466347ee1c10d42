// All settings of a bucket, one at a time.
import { useState } from "react";
import { useLoad, useAction } from "../app/load";
import { bucketAddress, go } from "../app/route";
import { useStore } from "../app/store";
import { session } from "../app/session";
import { control, listBucketAccess } from "../api/control";
import { s3 } from "../api/s3";
import { Batches, batches } from "../objects/batch";
import { emptyBucket } from "../objects/remove";
import { DocumentForm } from "./document_form";
import * as kinds from "./kinds";
import { Notifications } from "./notifications";
import { Uploads } from "./unfinished";
import { Badge, Button, Loading, Notice, Problem, Tabs, tell } from "../ui/parts";
import { confirm } from "../ui/confirm";

const places = [
  ["versioning", "Versioning"], ["lock", "Object lock"], ["access", "Public access"], ["policy", "Policy"],
  ["lifecycle", "Lifecycle"], ["encryption", "Encryption"], ["cors", "CORS"], ["website", "Website"],
  ["notifications", "Notifications"], ["tags", "Tags"], ["uploads", "Unfinished uploads"], ["delete", "Delete"],
] as const;

const accessTexts: Record<string, string> = {
  none: "Private", read: "Everybody may list and read it", write: "Everybody may read, upload and delete",
  upload: "Everybody may upload and delete, but not read", custom: "A policy of its own decides",
};

function OpenToAll({ bucket, changed }: { bucket: string; changed: () => void }) {
  const { data, error, reload } = useLoad(async () =>
    (await listBucketAccess()).find((one) => one.name === bucket)?.access ?? "custom", [bucket]);
  const { busy, error: problem, run } = useAction(() => { reload(); changed(); });
  if (!data) return error ? <Problem text={error} /> : <Loading />;
  const set = async (access: "none" | "read" | "write") => {
    if (access !== "none" && !await confirm({
      title: "Open the bucket to everybody?", action: "Open it",
      text: <p>Whoever reaches this server, also without a key: {accessTexts[access]?.toLowerCase()}.</p>,
    })) return;
    await run(async () => {
      await control("POST /v1/buckets/{name}/access", { name: bucket, access });
      tell(access === "none" ? "The bucket is private" : "The bucket is public");
    });
  };
  return (
    <section className="setting">
      <h2>Public access</h2>
      <p>Now: <Badge kind={data === "none" ? "good" : "warning"}>{accessTexts[data] ?? data}</Badge></p>
      {data === "custom" && <Notice>Remove the policy first, or add to it.</Notice>}
      <div className="actions">
        {(["none", "read", "write"] as const).filter((one) => one !== data).map((one) =>
          <Button key={one} busy={busy} disabled={data === "custom"} onClick={() => void set(one)}>
            {one === "none" ? "Make it private" : one === "read" ? "Let everybody read"
              : "Let everybody read and write"}</Button>)}
      </div>
      <Problem text={problem} />
    </section>
  );
}

function Delete({ bucket }: { bucket: string }) {
  const working = useStore(batches).some((one) => one.bucket === bucket);
  const { busy, error, run } = useAction();
  const empty = async () => {
    if (!await confirm({
      title: `Empty ${bucket}?`, action: "Delete everything in it", typed: bucket,
      text: <p>Every object and every version goes. This cannot be taken back.</p>,
    })) return;
    await emptyBucket(bucket);
  };
  const remove = async () => {
    if (!await confirm({
      title: `Delete ${bucket}?`, action: "Delete the bucket",
      text: <p>Its settings and unfinished uploads go with it. It has to be empty.</p>,
    })) return;
    await run(async () => {
      await s3(bucket, "", { method: "DELETE" });
      tell(`${bucket} is deleted`);
      go("#/buckets");
    });
  };
  return (
    <section className="setting">
      <h2>Delete this bucket</h2>
      <p className="lead">Only an empty bucket can be deleted. Versions under retention or legal hold stay.</p>
      <Batches />
      <div className="actions">
        <Button icon="trash" disabled={working} onClick={() => void empty()}>Empty it</Button>
        <Button icon="trash" kind="danger" busy={busy} disabled={working}
          onClick={() => void remove()}>Delete it</Button>
      </div>
      <Problem text={error} />
    </section>
  );
}

export function Settings({ bucket, tab, changed }: { bucket: string; tab: string; changed: () => void }) {
  const who = useStore(session);
  const [opened, setOpened] = useState(0);
  return (
    <div className="settings">
      <Tabs label="Settings" look="subnav" tabs={places.map(([id, text]) => ({
        to: bucketAddress(bucket, "", { view: "settings", tab: id }), text, on: tab === id,
      }))} />
      <div key={tab} className="settings_body">
        {tab === "versioning" && <DocumentForm bucket={bucket} kind={kinds.versioning} changed={changed} />}
        {tab === "lock" && <DocumentForm bucket={bucket} kind={kinds.lock} changed={changed} />}
        {tab === "access" && <>
          {who?.administrator && <OpenToAll bucket={bucket} changed={() => setOpened(opened + 1)} />}
          <DocumentForm key={opened} bucket={bucket} kind={kinds.publicBlock} />
        </>}
        {tab === "policy" && <DocumentForm bucket={bucket} kind={kinds.policy(bucket)} />}
        {tab === "lifecycle" && <DocumentForm bucket={bucket} kind={kinds.lifecycle} />}
        {tab === "encryption" && <DocumentForm bucket={bucket} kind={kinds.encryption} />}
        {tab === "cors" && <DocumentForm bucket={bucket} kind={kinds.cors} />}
        {tab === "website" && <DocumentForm bucket={bucket} kind={kinds.website} />}
        {tab === "notifications" && <Notifications bucket={bucket} />}
        {tab === "tags" && <DocumentForm bucket={bucket} kind={kinds.tagging} />}
        {tab === "uploads" && <Uploads bucket={bucket} />}
        {tab === "delete" && <Delete bucket={bucket} />}
      </div>
    </div>
  );
}
