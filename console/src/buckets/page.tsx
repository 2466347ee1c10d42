// One bucket: its objects, what was deleted in it, and its settings.
import { readVersioning } from "../api/s3";
import { useLoad } from "../app/load";
import { bucketAddress, useRoute } from "../app/route";
import { Browser } from "../objects/browser";
import { Deleted } from "../objects/deleted";
import { Settings } from "./settings";
import { Head, Name, Problem, Tabs } from "../ui/parts";

export function BucketPage({ bucket }: { bucket: string }) {
  const { parts, query } = useRoute();
  const path = parts.slice(2).join("/");
  const folder = path && !path.endsWith("/") ? path + "/" : path;
  const view = query.get("view") ?? "objects";
  const { data: versioning, error, reload } = useLoad(() => readVersioning(bucket), [bucket]);
  return (
    <>
      <Head title={<Name>{bucket}</Name>} back={{ to: "#/buckets", text: "Buckets" }} />
      <Tabs label="Bucket" tabs={[
        { to: bucketAddress(bucket, folder), text: "Objects", on: view === "objects" },
        ...(versioning && versioning !== "never"
          ? [{ to: bucketAddress(bucket, folder, { view: "deleted" }), text: "Deleted",
            on: view === "deleted" }] : []),
        { to: bucketAddress(bucket, "", { view: "settings", tab: "versioning" }), text: "Settings",
          on: view === "settings" },
      ]} />
      {view !== "objects" && <Problem text={error} />}
      {view === "settings" ? <Settings bucket={bucket} tab={query.get("tab") ?? "versioning"}
        changed={reload} />
        : view === "deleted" ? <Deleted key={folder} bucket={bucket} folder={folder} />
        : <Browser bucket={bucket} folder={folder} versioning={versioning} />}
    </>
  );
}
