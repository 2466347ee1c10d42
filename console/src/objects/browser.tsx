// The objects of one folder of a bucket.
import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import { Entry, s3 } from "../api/s3";
import { Store, useStore } from "../app/store";
import { bucketAddress, go, useRoute } from "../app/route";
import { useShortcuts } from "../app/keys";
import { Listing } from "./listing";
import { entryColumns, isServersOrder, orderEntries } from "./folder_order";
import { useSelection } from "./selection";
import { download, remove, work, workText } from "./actions";
import { addUploads, whenUploaded } from "./uploads";
import { filesOf, filesOfInput } from "./dropped";
import { ObjectList } from "./object_list";
import { ObjectPanel } from "./panel";
import { NewFolder } from "./new_folder";
import { Crumbs } from "./crumbs";
import { Button, Empty, Notice, Problem } from "../ui/parts";
import { useOrder } from "../ui/sorting";
import { Icon } from "../ui/icons";
import { bytes, count, lastPart, plural } from "../ui/format";

interface Given { bucket: string; folder: string; versioned: boolean }

const nothing = new Store(0);

function useListing(bucket: string, folder: string, search: string, deep: boolean) {
  const [turn, setTurn] = useState(0);
  const [listing, setListing] = useState<Listing | null>(null);
  useEffect(() => {
    const next = new Listing(bucket, folder, search, deep ? "" : "/");
    // The old rows stay until the new ones are there, so that nothing flickers.
    const end = next.changed.subscribe(() => { setListing(next); end(); });
    return () => { end(); next.close(); };
  }, [bucket, folder, search, deep, turn]);
  const reload = useCallback(() => setTurn((before) => before + 1), []);
  return { listing, reload };
}

export function Browser({ bucket, folder, versioned }: Given) {
  const { query } = useRoute();
  const search = query.get("search") ?? "";
  const deep = query.get("deep") === "1";
  const shown = query.get("object");
  const sort = query.get("sort") ?? undefined;
  const order = useOrder(entryColumns);
  const { listing, reload } = useListing(bucket, folder, search, deep);
  const [over, setOver] = useState(false);
  const [naming, setNaming] = useState(false);
  const searchField = useRef<HTMLInputElement>(null);
  const filePicker = useRef<HTMLInputElement>(null);
  const folderPicker = useRef<HTMLInputElement | null>(null);
  const now = useStore(work);
  useStore(listing?.changed ?? nothing);

  const place = useCallback((more: Record<string, string | undefined>, below = folder) =>
    bucketAddress(bucket, below, {
      search: search || undefined, deep: deep ? "1" : undefined, sort, ...more,
    }), [bucket, folder, search, deep, sort]);

  const rows = useMemo(() => orderEntries(listing?.rows ?? [], order), [listing, listing?.rows.length, sort]);
  const keyAt = useCallback((at: number) => rows[at]?.key, [rows]);
  const selection = useSelection(keyAt, rows.length);
  const { chosen, choose } = selection;
  useEffect(() => choose([]), [bucket, folder, search, deep]);

  // What was uploaded into this folder appears; a burst of files costs one listing a second.
  useEffect(() => {
    let timer = 0;
    const end = whenUploaded((one) => {
      if (one.bucket !== bucket || !one.key.startsWith(folder)) return;
      if (!timer) timer = window.setTimeout(() => { timer = 0; reload(); }, 1000);
    });
    return () => { end(); window.clearTimeout(timer); };
  }, [bucket, folder]);

  const open = (entry: Entry) => {
    if (entry.folder) go(bucketAddress(bucket, entry.key, { sort }));
    else go(place({ object: entry.key }));
  };
  const up = () => {
    if (shown) go(place({}));
    else if (folder) go(bucketAddress(bucket, folder.slice(0, folder.slice(0, -1).lastIndexOf("/") + 1), { sort }));
    else go("#/buckets");
  };
  const at = rows[selection.cursor];
  const keys = chosen.size > 0 ? [...chosen] : at ? [at.key] : [];
  const removeChosen = async (some: string[]) => {
    if (some.length === 0 || !await remove(bucket, some, versioned)) return;
    choose([]);
    if (shown && some.includes(shown)) go(place({}), true);
    reload();
  };
  const receive = (files: { path: string; file: File }[]) => addUploads(bucket, folder, files);

  useShortcuts([
    { keys: "ArrowDown", text: "Into the list. There: arrows, Space to choose, Shift for a range, Enter to open",
      run: () => document.querySelector<HTMLElement>(".objects")?.focus() },
    { keys: "/", text: "Search by the beginning of a name", run: () => searchField.current?.focus() },
    { keys: "u", text: "Upload files", run: () => filePicker.current?.click() },
    { keys: "n", text: "New folder", run: () => setNaming(true) },
    { keys: "r", text: "Load the list again", run: reload },
    { keys: "d", text: "Download what is chosen",
      run: () => { if (keys.length) download(bucket, folder, keys); } },
    { keys: "Delete", text: "Delete what is chosen", run: () => void removeChosen(keys) },
    { keys: "Backspace", text: "Up one folder, or close the object", run: up },
  ]);

  return (
    <div className={`browser ${shown ? "with_panel" : ""} ${over ? "over" : ""}`}
         onDragOver={(event) => { event.preventDefault(); setOver(true); }}
         onDragLeave={(event) => {
           if (!event.currentTarget.contains(event.nativeEvent.relatedTarget as Node | null)) setOver(false);
         }}
         onDrop={(event) => {
           event.preventDefault();
           setOver(false);
           if (event.nativeEvent.dataTransfer) void filesOf(event.nativeEvent.dataTransfer).then(receive);
         }}>
      <div className="bar">
        <Crumbs bucket={bucket} folder={folder} />
        <div className="actions">
          <Button icon="plus" kind="quiet" onClick={() => setNaming(true)}>Folder</Button>
          <span className="wide_only">
            <Button icon="upload" onClick={() => folderPicker.current?.click()}>Upload folder</Button>
          </span>
          <Button icon="upload" kind="primary" onClick={() => filePicker.current?.click()}>Upload files</Button>
        </div>
        <input ref={filePicker} type="file" multiple hidden aria-label="Files to upload"
               onChange={(event) => receive(filesOfInput(event.currentTarget))} />
        <input ref={(input) => { input?.setAttribute("webkitdirectory", ""); folderPicker.current = input; }}
               type="file" multiple hidden aria-label="Folder to upload"
               onChange={(event) => receive(filesOfInput(event.currentTarget))} />
      </div>
      {chosen.size > 0 ? (
        <div className="bar chosen" role="status">
          <span><strong>{plural(chosen.size, "item")}</strong> chosen</span>
          <div className="actions">
            <Button icon="download" onClick={() => download(bucket, folder, [...chosen])}>
              {chosen.size > 1 || [...chosen][0]?.endsWith("/") ? "Download as zip" : "Download"}</Button>
            <Button icon="trash" kind="danger" onClick={() => void removeChosen([...chosen])}>Delete</Button>
            <Button kind="quiet" onClick={() => choose([])}>Clear</Button>
          </div>
        </div>
      ) : (
        <div className="bar">
          <label className="search">
            <Icon name="search" size={18} />
            <input ref={searchField} type="search" placeholder="Name begins with…" value={search}
                   spellCheck={false} aria-label="Name begins with"
                   onKeyDown={(event) => { if (event.key === "Escape") event.currentTarget.blur(); }}
                   onChange={(event) =>
                     go(place({ search: event.currentTarget.value || undefined, object: undefined }), true)} />
          </label>
          <label className="check">
            <input type="checkbox" checked={deep}
                   onChange={(event) => go(place({ deep: event.currentTarget.checked ? "1" : undefined }),
                     true)} />
            Without folders
          </label>
          <span className="spacer" />
          <span className="muted" role="status">{rows.length > 0 &&
            `${count(rows.length)}${listing?.ended ? "" : "+"} ${rows.length === 1 ? "item" : "items"}${listing?.bytes ? `, ${bytes(listing.bytes)}` : ""}`}</span>
          <Button icon="refresh" kind="quiet" label="Load again" onClick={reload} />
        </div>
      )}
      {now && <Notice>{workText(now)} <Button kind="quiet" onClick={() => now.stop.abort()}>Stop</Button>
        </Notice>}
      <Problem text={listing?.error ?? ""} />
      {listing && !listing.ended && rows.length > 0 && <p className="muted partly">
        Only the first {count(rows.length)} items by name are loaded, so{" "}
        {isServersOrder(order) ? "more folders may follow" : "only these are sorted"}.{" "}
        <button type="button" className="link" onClick={() => listing.readFurther()}>Load more</button></p>}
      <div className="split">
        {listing && rows.length === 0 && listing.ended ? (
          <Empty icon={search ? "search" : "upload"}
                 title={search ? "No name begins like this" : "This folder is empty"}>
            <p>{search ? "Search looks at the beginning of names in this folder, in the same case."
              : "Drop files or folders here, or choose them with Upload."}</p>
          </Empty>
        ) : listing && (
          <ObjectList listing={listing} rows={rows} order={order} selection={selection} shown={shown} open={open} up={up}
                      follow={(entry) => { if (shown && !entry.folder) go(place({ object: entry.key }),
                        true); }}
                      address={(entry) => entry.folder ? bucketAddress(bucket, entry.key, { sort })
                        : place({ object: entry.key })} />
        )}
        {shown && <ObjectPanel key={shown} bucket={bucket} name={shown} versioned={versioned}
                               close={() => go(place({}))} changed={reload}
                               place={(tab, version) => place({ object: shown, tab, version })}
                               remove={() => void removeChosen([shown])} />}
      </div>
      {over && <div className="drop_hint"><Icon name="upload" size={32} /><strong>
        Drop to upload into {lastPart(folder) || bucket}</strong></div>}
      {naming && <NewFolder onClose={() => setNaming(false)} make={async (name) => {
        await s3(bucket, folder + name + "/", { method: "PUT", body: "" });
        go(bucketAddress(bucket, folder + name + "/"));
      }} />}
    </div>
  );
}
