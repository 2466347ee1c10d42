// The last requests to the clouds' APIs, as they come.
import { useEffect, useRef, useState } from "react";
import { callJson, reasonOf } from "../api/http";
import { address } from "../app/route";
import { Badge, Button, Empty, Problem } from "../ui/parts";
import { Icon } from "../ui/icons";
import { bytes, latency, visibleName } from "../ui/format";

interface Request {
  id: number; time_ms: number; method: string; path: string; operation: string; status: number;
  duration_us: number; bytes_in: number; bytes_out: number; access_key: string;
  api: string; caller: string; error: string;
}

const keptMost = 1000;
const shownMost = 200;
const clock = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });

// Every word has to be somewhere in the line; a status such as 4xx means all of them.
export function matches(one: Request, filter: string): boolean {
  const line = [one.method, one.path, one.operation, one.access_key, one.api, one.caller, one.error]
    .join(" ").toLowerCase();
  return filter.toLowerCase().split(/\s+/).filter(Boolean).every((word) =>
    (/^[1-5]xx$/.test(word) ? String(one.status)[0] === word[0]
      : /^[1-5]\d\d$/.test(word) && String(one.status) === word) || line.includes(word));
}

// The operation's name is the action's too, but for these.
const actions: Record<string, string> = {
  HeadObject: "GetObject", ListObjects: "ListBucket", ListObjectsV2: "ListBucket", HeadBucket: "ListBucket",
  ListObjectVersions: "ListBucketVersions", UploadPart: "PutObject", CreateMultipartUpload: "PutObject",
  CompleteMultipartUpload: "PutObject", CopyObject: "PutObject", UploadPartCopy: "PutObject",
  DeleteObjects: "DeleteObject", ListBuckets: "ListAllMyBuckets",
};
function whyAddress(one: Request): string {
  let resource = one.path.split("?")[0]?.slice(1) ?? "";
  try {
    resource = decodeURIComponent(resource);
  } catch {
    // It is shown as it came.
  }
  return address(["server", "denied"], {
    key: one.access_key, action: `s3:${actions[one.operation] ?? one.operation}`, resource,
  });
}

export function Requests() {
  const [list, setList] = useState<Request[]>([]);
  const [filter, setFilter] = useState("");
  const [paused, setPaused] = useState(false);
  const [error, setError] = useState("");
  const last = useRef(0);
  useEffect(() => {
    if (paused) return undefined;
    const read = async () => {
      if (document.hidden) return;
      try {
        const got = await callJson<{ requests: Request[]; last: number }>(`/console/requests?after=${last.current}`);
        last.current = got.last;
        if (got.requests.length) setList((before) => [...got.requests.reverse(), ...before].slice(0, keptMost));
        setError("");
      } catch (problem) {
        setError(reasonOf(problem));
      }
    };
    void read();
    const timer = window.setInterval(() => void read(), 1000);
    return () => window.clearInterval(timer);
  }, [paused]);
  const found = list.filter((one) => matches(one, filter));
  return (
    <>
      <div className="bar">
        <label className="search">
          <Icon name="search" size={18} />
          <input type="search" value={filter} placeholder="Bucket, key, method, 4xx…" aria-label="Filter"
                 onChange={(event) => setFilter(event.currentTarget.value)} />
        </label>
        <span className="spacer" />
        <Button icon={paused ? "play" : "pause"} onClick={() => setPaused(!paused)}>
          {paused ? "Go on" : "Hold"}</Button>
      </div>
      <Problem text={error} />
      {found.length === 0 ? <Empty icon="server" title={list.length ? "No request fits the filter"
        : "No requests yet"}>
        <p>Requests to S3, GCS, Azure, websites and the disk APIs appear here as they come.</p></Empty>
      : <table className="table tight requests fold">
        <thead><tr><th scope="col">Time</th><th scope="col">Status</th><th scope="col">Request</th>
          <th scope="col">Took</th><th scope="col" className="wide_only">Bytes</th>
            <th scope="col" className="wide_only">Key</th></tr></thead>
        <tbody>{found.slice(0, shownMost).map((one) => (
          <tr key={one.id}>
            <td>{clock.format(one.time_ms)}</td>
            <td><Badge kind={one.status >= 500 ? "bad" : one.status >= 400 ? "warning" : ""}>
              {one.status}</Badge></td>
            <td className="path"><strong>{one.method}</strong> <bdi>{visibleName(one.path)}</bdi>
              <small>{one.api !== "s3" && `${one.api} `}{one.operation}{one.error && `: ${one.error}`}
                {one.status === 403 && one.api === "s3" && <> <a href={whyAddress(one)}>why?</a></>}</small></td>
            <td>{latency(one.duration_us / 1e6)}</td>
            <td className="wide_only">{bytes(one.bytes_in + one.bytes_out)}</td>
            <td className="wide_only"><code title={one.caller}>
              {one.access_key || one.caller.split(/[/:]/).pop() || "–"}</code></td>
          </tr>
        ))}</tbody>
      </table>}
    </>
  );
}
