// Looks into an object without downloading it: media by the browser, tables and text from their
// first part.
import { useEffect, useState } from "react";
import { s3, s3Address } from "../api/s3";
import { useLoad } from "../app/load";
import { kindOf } from "./kind";
import { readCsv, Table } from "./csv";
import { readJsonLines } from "./json_lines";
import { decodeText } from "./text";
import { footerLength, readFooter, tailBytes } from "./parquet";
import { Shown } from "./shown";
import { Empty, Facts, Loading, Problem } from "../ui/parts";
import { TextView } from "../ui/text_view";
import { bytes, count, lastPart } from "../ui/format";

const textMost = 256 * 1024;
const pdfMost = 100 * 1024 * 1024;

async function range({ bucket, name, version }: Shown, from: number, to: number,
                     signal?: AbortSignal): Promise<Uint8Array> {
  const answer = await s3(bucket, name, {
    query: { versionId: version }, headers: { Range: `bytes=${from}-${to - 1}` }, signal,
  });
  return new Uint8Array(await answer.arrayBuffer());
}

function Cut({ given, shown }: { given: Shown; shown: string }) {
  return <p className="help">{shown} of {bytes(given.head.size)}. Download the object for all of it.</p>;
}

function useText(given: Shown) {
  const { head } = given;
  return useLoad(async (signal) => {
    const some = head.size === 0 ? new Uint8Array()
      : await range(given, 0, Math.min(head.size, textMost), signal);
    const text = decodeText(some, head.size <= textMost);
    if (text === undefined) throw new Error("This is no text.");
    return text;
  }, [given.bucket, given.name, given.version, head.etag]);
}

function TextPreview({ given }: { given: Shown }) {
  const { data, error } = useText(given);
  if (data === undefined) return error ? <Problem text={error} /> : <Loading />;
  return (
    <>
      <TextView text={data} whole={given.head.size <= textMost} />
      {given.head.size > textMost && <Cut given={given} shown={`The first ${bytes(textMost)}`} />}
    </>
  );
}

// What `read` makes no table of is shown as text.
function TablePreview({ given, read }: { given: Shown; read: (text: string, whole: boolean) => Table | undefined }) {
  const { data, error } = useText(given);
  if (data === undefined) return error ? <Problem text={error} /> : <Loading />;
  const table = read(data, given.head.size <= textMost);
  if (!table) return <TextPreview given={given} />;
  const { notes, titles, rows, cut } = table;
  return (
    <>
      {notes.map((one, at) => <p key={at} className="muted">{one}</p>)}
      <div className="table_scroll" tabIndex={0}>
        <table className="table tight">
          <thead><tr><th className="muted">#</th>
            {titles.map((one, at) => <th key={at} scope="col">{one}</th>)}</tr></thead>
          <tbody>{rows.map((row, at) => (
            <tr key={at}><td className="muted">{at + 1}</td>
              {row.map((one, column) => <td key={column}>{one}</td>)}</tr>
          ))}</tbody>
        </table>
      </div>
      {cut && <Cut given={given} shown={`The first ${count(rows.length)} rows`} />}
    </>
  );
}

function ParquetPreview({ given }: { given: Shown }) {
  const { size, etag } = given.head;
  const { data, error } = useLoad(async (signal) => {
    if (size < 12) throw new Error("This is no Parquet file.");
    const length = footerLength(await range(given, size - tailBytes, size, signal));
    const from = size - tailBytes - length;
    if (from < 4) throw new Error("This Parquet file is damaged: its footer is longer than the file.");
    return readFooter(await range(given, from, size - tailBytes, signal));
  }, [given.bucket, given.name, given.version, etag]);
  if (!data) return error ? <Problem text={error} /> : <Loading />;
  return (
    <>
      <Facts rows={[["Rows", count(data.rows)], ["Row groups", count(data.groups)], ["Written by", data.writer
        || "–"]]} />
      <div className="table_scroll" tabIndex={0}>
        <table className="table tight">
          <thead><tr><th scope="col">Column</th><th scope="col">Type</th><th scope="col">Repetition</th></tr></thead>
          <tbody>{data.columns.map((one, at) => (
            <tr key={at}>
              <td style={{ paddingLeft: `${0.6 + one.depth * 1.2}rem` }}>{one.name}</td>
              <td><code>{one.type}</code></td><td className="muted">{one.repeated}</td>
            </tr>
          ))}</tbody>
        </table>
      </div>
    </>
  );
}

// The browser's viewer needs a document of this page: the type is fixed here, so that whatever the
// bytes are, they are never run as a page.
function PdfPreview({ given }: { given: Shown }) {
  const { data, error } = useLoad(async (signal) => {
    if (given.head.size > pdfMost) throw new Error("This PDF is over 100 MiB long. Download it to read it.");
    const answer = await s3(given.bucket, given.name, { query: { versionId: given.version }, signal });
    return new Blob([await answer.arrayBuffer()], { type: "application/pdf" });
  }, [given.bucket, given.name, given.version, given.head.etag]);
  const [address, setAddress] = useState("");
  useEffect(() => {
    if (!data) return undefined;
    const made = URL.createObjectURL(data);
    setAddress(made);
    return () => URL.revokeObjectURL(made);
  }, [data]);
  if (!address) return error ? <Problem text={error} /> : <Loading />;
  return <iframe className="pdf_preview" src={address} title={lastPart(given.name)} />;
}

export function Preview(given: Shown) {
  const [failed, setFailed] = useState(false);
  const kind = kindOf(given.head.type, given.name);
  const source = s3Address(given.bucket, given.name, { versionId: given.version });
  const fail = () => setFailed(true);
  if (failed || kind === "none") {
    return <Empty icon="file" title={failed ? "The browser cannot show this"
      : "No preview for this kind of object"}>
      <p className="muted">{given.head.type || "It has no content type."}</p>
    </Empty>;
  }
  switch (kind) {
    case "image":
      return <img className="media" src={source} alt={lastPart(given.name)} onError={fail} />;
    case "video":
      return <video className="media" src={source} controls preload="metadata" onError={fail} />;
    case "audio":
      return <audio className="media" src={source} controls preload="metadata" onError={fail} />;
    case "pdf":
      return <PdfPreview given={given} />;
    case "csv":
      return <TablePreview given={given} read={readCsv} />;
    case "jsonl":
      return <TablePreview given={given} read={readJsonLines} />;
    case "parquet":
      return <ParquetPreview given={given} />;
    default:
      return <TextPreview given={given} />;
  }
}
