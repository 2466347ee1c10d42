// The question before an object is written anew, where that may destroy a version.
import { readVersioning, versionsOf } from "../api/s3";
import { confirm } from "../ui/confirm";
import { fullTime } from "../ui/format";

// While versioning is suspended, a write replaces the version "null". source: the version whose data is written.
export async function mayRewrite(bucket: string, name: string, source: string | undefined): Promise<boolean> {
  if ((source ?? "null") === "null") return true;
  const versioning = await readVersioning(bucket);
  if (versioning === "Enabled") return true;
  const versions = await versionsOf(bucket, name).catch(() => undefined);
  const replaced = versions?.find((one) => one.id === "null" && !one.marker);
  if (versions && !replaced) return true;
  return confirm({
    title: "Replace the version “null” for good?", action: "Replace it",
    text: <p>{versioning === "Suspended" ? "Versioning is suspended, so" : "If versioning is suspended,"} this replaces
      the version “null”{replaced ? ` of ${fullTime(replaced.modified)}` : ", if there is one"}, which cannot be
      brought back. To keep it, turn versioning on first.</p>,
  });
}
