// One object, beside the list it is in.
import { ReactNode } from "react";
import { useRoute } from "../app/route";
import { useLoad } from "../app/load";
import { headObject, ObjectHead } from "../api/objects";
import { downloadAddress } from "./actions";
import { Archive, isArchived } from "./archive";
import { Preview } from "./preview";
import { Versions } from "./versions";
import { Labels } from "./labels";
import { ProtectionForm } from "./protection";
import { Share } from "./share";
import { Copies } from "./copies";
import { Button, Facts, Loading, Name, Notice, Problem, Tabs } from "../ui/parts";
import { Icon } from "../ui/icons";
import { bytes, fullTime, lastPart } from "../ui/format";

interface Given {
  bucket: string;
  name: string;
  versioned: boolean;
  close: () => void;
  changed: () => void;
  remove: () => void;
  place: (tab: string | undefined, version?: string) => string;
}

const tabs = [
  ["preview", "Preview"], ["share", "Share"], ["versions", "Versions"], ["labels", "Labels"],
  ["protection", "Protection"], ["details", "Details"],
] as const;

function Details({ head, bucket, name }: { head: ObjectHead; bucket: string; name: string }) {
  const rows: [string, ReactNode][] = [
    ["Size", `${bytes(head.size)} (${head.size.toLocaleString("en")} bytes)`],
    ["Type", head.type || "–"], ["Changed", fullTime(head.modified)],
    ["ETag", <code key="e">{head.etag}</code>],
    ["Version", head.version ? <code key="v">{head.version}</code> : "the bucket keeps no versions"],
    ["Encryption", head.encryption || "none"], ["Storage class", head.storage],
  ];
  if (head.expires) rows.push(["Expires", head.expires]);
  return <><Facts rows={rows} /><Copies bucket={bucket} name={name} /></>;
}

export function ObjectPanel(given: Given) {
  const { bucket, name, place } = given;
  const { query } = useRoute();
  const tab = query.get("tab") ?? "preview";
  const version = query.get("version") ?? undefined;
  const { data: head, error, reload } =
    useLoad((signal) => headObject(bucket, name, version, signal), [bucket, name, version]);
  const changed = () => { reload(); given.changed(); };
  return (
    <aside className="panel" aria-label="Object">
      <header>
        <div className="panel_title">
          <h2><Name>{lastPart(name)}</Name></h2>
          {head && <p className="muted">{bytes(head.size)}, {fullTime(head.modified)}</p>}
        </div>
        <a className="button bare" aria-label="Download" title="Download" download={lastPart(name)}
           href={downloadAddress(bucket, name, version)}><Icon name="download" size={18} /></a>
        <Button icon="trash" kind="quiet" label="Delete" onClick={given.remove} />
        <Button icon="close" kind="quiet" label="Close (Backspace)" onClick={given.close} />
      </header>
      <Tabs label="Object" tabs={tabs.map(([id, text]) => ({
        to: place(id === "preview" ? undefined : id, version), text, on: tab === id,
      }))} />
      <div className="panel_body">
        {version && <Notice>This is an old version. <a href={place(tab === "preview" ? undefined : tab)}>
          Show the latest</a></Notice>}
        {tab === "versions"
          ? <Versions bucket={bucket} name={name} versioned={given.versioned} changed={changed}
                      shown={version ?? head?.version} place={(id) => place(undefined, id)} />
          : !head ? (error ? <Problem text={error} /> : <Loading />)
          : tab === "share" ? <Share bucket={bucket} name={name} version={version} />
          : tab === "labels" ? <Labels bucket={bucket} name={name} version={version} head={head}
            changed={changed} />
          : tab === "protection" ? <ProtectionForm bucket={bucket} name={name} version={version} />
          : tab === "details" ? <Details head={head} bucket={bucket} name={name} />
          : isArchived(head.storage) ? <Archive key={version} bucket={bucket} name={name} version={version} head={head}>
            <Preview bucket={bucket} name={name} version={version} head={head} /></Archive>
          : <Preview bucket={bucket} name={name} version={version} head={head} />}
      </div>
    </aside>
  );
}
