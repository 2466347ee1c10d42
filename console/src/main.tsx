import "../style/console.css";
import { createRoot } from "react-dom/client";
import { useEffect } from "react";
import { useStore } from "./app/store";
import { begin, Session, session } from "./app/session";
import { listen } from "./app/keys";
import { useRoute } from "./app/route";
import { SignIn } from "./app/sign_in";
import { Shell } from "./app/shell";
import { Empty } from "./ui/parts";
import { Buckets } from "./buckets/list";
import { BucketPage } from "./buckets/page";
import { QueuesPage } from "./queues/page";
import { Volumes } from "./volumes/list";
import { VolumePage } from "./volumes/page";
import { ServerPage } from "./server/page";
import { EmulationPage } from "./emulation/page";
import { ComparePage } from "./compare/page";

function Page({ who }: { who: Session }) {
  const { parts } = useRoute();
  const [place, name] = parts;
  if (!place || (place === "buckets" && !name)) return <Buckets />;
  if (place === "buckets") return <BucketPage key={name} bucket={name ?? ""} />;
  if (place === "queues") return <QueuesPage administrator={who.administrator} />;
  if (!who.administrator) {
    return <Empty icon="lock" title="This page is for administrators">
      <p>Sign in with the owner's key, or with a key whose policies allow strata:Administer.</p>
    </Empty>;
  }
  if (place === "volumes") return name ? <VolumePage key={name} name={name} /> : <Volumes />;
  if (place === "server") return <ServerPage />;
  if (place === "emulation") return <EmulationPage />;
  if (place === "compare") return <ComparePage />;
  return <Empty icon="search" title="There is no such page"><a href="#/buckets">To the buckets</a></Empty>;
}

function App() {
  const who = useStore(session);
  useEffect(() => { void begin(); }, []);
  if (who === undefined) return null; // for the few milliseconds until the server has answered
  return who ? <Shell session={who}><Page who={who} /></Shell> : <SignIn />;
}

listen();
// A file that is dropped beside the list would replace the page, and end its uploads.
for (const kind of ["dragover", "drop"]) window.addEventListener(kind, (event) => event.preventDefault());
const place = document.getElementById("page");
if (place) createRoot(place).render(<App />);
