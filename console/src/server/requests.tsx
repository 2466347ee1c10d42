// The last requests to the clouds' APIs, as they come.
import { useEffect, useRef, useState } from "react";
import type { JournalRecord } from "control-api";
import { control } from "../api/control";
import { reasonOf } from "../api/http";
import { address, go, useRoute } from "../app/route";
import { follow, Followed, keptMost, matches, notFollowed, requestsAddress, toggled } from "./journal";
import { Badge, Button, Empty, Name, Notice, Problem } from "../ui/parts";
import { Icon } from "../ui/icons";
import { bytes, count, latency, plural } from "../ui/format";

const shownMost = 200;
const clock = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const kinds = [["rule:", "Hit by a rule"], ["is:held", "Delayed"], ["is:reset", "Connection reset"]] as const;

// The operation's name is the action's too, but for these.
const actions: Record<string, string> = {
  HeadObject: "GetObject", ListObjects: "ListBucket", ListObjectsV2: "ListBucket", HeadBucket: "ListBucket",
  ListObjectVersions: "ListBucketVersions", UploadPart: "PutObject", CreateMultipartUpload: "PutObject",
  CompleteMultipartUpload: "PutObject", CopyObject: "PutObject", UploadPartCopy: "PutObject",
  DeleteObjects: "DeleteObject", ListBuckets: "ListAllMyBuckets",
};
function whyAddress(one: JournalRecord): string {
  const resource = one.key ? `${one.bucket}/${one.key}` : one.bucket;
  return address(["server", "denied"], {
    key: one.access_key, action: `s3:${actions[one.operation] ?? one.operation}`, resource,
  });
}

function Row({ one }: { one: JournalRecord }) {
  return (
    <tr>
      <td>{clock.format(one.time_ms)}</td>
      <td><Badge kind={one.status >= 500 || one.status === 0 ? "bad" : one.status >= 400 ? "warning" : ""}>
        {one.status || "reset"}</Badge></td>
      <td className="path"><strong>{one.method}</strong>{" "}
        {one.bucket ? <><span className="muted"><Name>{one.bucket}</Name>{one.key && "/"}</span><Name>{one.key}</Name></>
          : <Name>{one.path}</Name>}
        <small>{one.api !== "s3" && `${one.api} `}{one.operation}{one.error && `: ${one.error}`}
          {one.status === 403 && one.api === "s3" && <> <a href={whyAddress(one)}>why?</a></>}
          {one.rule && <> <Badge kind="accent">
            {one.rule.startsWith("profile:") ? one.rule.replace(":", " ") : `rule ${one.rule}`}</Badge></>}
        </small></td>
      <td className="took">{latency(one.elapsed_us / 1e6)}
        {one.held_us > 0 && <small>held {latency(one.held_us / 1e6)}</small>}</td>
      <td className="wide_only">{bytes(one.bytes_in + one.bytes_out)}</td>
      <td className="wide_only"><code title={one.caller}>
        {one.access_key || one.caller.split(/[/:]/).pop() || "–"}</code></td>
    </tr>
  );
}

function useFollowed(paused: boolean): Followed & { error: string } {
  const [followed, setFollowed] = useState(notFollowed);
  const [error, setError] = useState("");
  const latest = useRef(followed);
  useEffect(() => {
    if (paused) return undefined;
    let ended = false;
    let timer = 0;
    // One look at a time: two would get the same requests.
    const read = async () => {
      try {
        const next = document.hidden ? latest.current
          : await follow(latest.current, (after, limit) => control("POST /v1/requests/find", { after, limit }));
        if (ended) return;
        latest.current = next;
        setFollowed(next);
        setError("");
      } catch (problem) {
        if (ended) return;
        setError(reasonOf(problem));
      }
      timer = window.setTimeout(read, 1000);
    };
    void read();
    return () => {
      ended = true;
      window.clearTimeout(timer);
    };
  }, [paused]);
  return { ...followed, error };
}

export function Requests() {
  const addressed = useRoute().query.get("filter") ?? "";
  // The address changes too late for a field that is being typed into.
  const [filter, setTyped] = useState(addressed);
  useEffect(() => setTyped(addressed), [addressed]);
  const setFilter = (text: string) => {
    setTyped(text);
    go(requestsAddress(text), true);
  };
  const [paused, setPaused] = useState(false);
  const { list, lost, error } = useFollowed(paused);
  const [lostSeen, setLostSeen] = useState(0);
  const found = list.filter((one) => matches(one, filter));
  return (
    <>
      <div className="bar">
        <label className="search">
          <Icon name="search" size={18} />
          <input type="search" value={filter} placeholder="Any word, 4xx, bucket:, key:, rule:" aria-label="Filter"
                 onChange={(event) => setFilter(event.currentTarget.value)} />
        </label>
        <div className="checks">{kinds.map(([word, text]) => (
          <label key={word}><input type="checkbox" checked={filter.split(/\s+/).includes(word)}
                                   onChange={() => setFilter(toggled(filter, word))} />{text}</label>
        ))}</div>
        <span className="spacer" />
        <Button icon={paused ? "play" : "pause"} onClick={() => setPaused(!paused)}>
          {paused ? "Go on" : "Hold"}</Button>
      </div>
      <Problem text={error} />
      {lost > lostSeen && <Notice onClose={() => setLostSeen(lost)}>
        This list missed {plural(lost - lostSeen, "request")}: it takes {count(keptMost)} at a time.{" "}
        <code>strata trace</code> follows more.</Notice>}
      {found.length === 0 ? <Empty icon="server" title={list.length ? "No request fits the filter"
        : "No requests yet"}>
        {list.length ? <p>It searches the last {count(keptMost)} requests. <code>strata trace --kept</code> searches
          the whole journal.</p>
          : <p>Requests to S3, GCS, Azure, websites and the disk APIs appear here as they come.</p>}</Empty>
      : <table className="table tight requests fold">
        <thead><tr><th scope="col">Time</th><th scope="col">Status</th><th scope="col">Request</th>
          <th scope="col">Took</th><th scope="col" className="wide_only">Bytes</th>
            <th scope="col" className="wide_only">Caller</th></tr></thead>
        <tbody>{found.slice(0, shownMost).map((one) => <Row key={one.id} one={one} />)}</tbody>
      </table>}
    </>
  );
}
