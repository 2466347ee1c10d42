// What stays while pages change: the way about, who is signed in, transfers and messages.
import { Component, ReactNode, useEffect, useState } from "react";
import { useStore } from "./store";
import { info, Session, signOut } from "./session";
import { setTheme, theme } from "./theme";
import { go, useRoute } from "./route";
import { shortcuts, useShortcuts } from "./keys";
import { Button, Dialog, Notes, Notice, tell } from "../ui/parts";
import { Icon, IconName, Logo } from "../ui/icons";
import { Confirm } from "../ui/confirm";
import { Tray } from "../objects/tray";
import { EmulationBanner } from "../emulation/banner";
import { reasonOf } from "../api/http";

interface Place { id: string; text: string; icon: IconName; key: string; administrators?: boolean }
const places: Place[] = [
  { id: "buckets", text: "Buckets", icon: "bucket", key: "b" },
  { id: "queues", text: "Queues", icon: "queue", key: "q" },
  { id: "volumes", text: "Volumes", icon: "volume", key: "v", administrators: true },
  { id: "server", text: "Server", icon: "server", key: "s", administrators: true },
  { id: "emulation", text: "Emulation", icon: "bolt", key: "e", administrators: true },
  { id: "compare", text: "Object or block?", icon: "compare", key: "c", administrators: true },
];

function ThemeButton() {
  const now = useStore(theme);
  const dark = now === "dark"
    || (now === "system" && matchMedia("(prefers-color-scheme: dark)").matches);
  return <Button kind="quiet" icon={dark ? "sun" : "moon"} label={dark ? "Light colours" : "Dark colours"}
                 onClick={() => setTheme(dark ? "light" : "dark")} />;
}

function Shortcuts({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title="Keyboard" onClose={onClose}>
      <dl className="shortcuts">
        {shortcuts().map((one) => (
          <div key={one.keys + one.text}>
            <dt>{one.keys.split(" ").map((key, at) => <kbd key={at}>{key === "ArrowDown" ? "↓" : key}</kbd>)}</dt>
            <dd>{one.text}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}

// An error of one page leaves the others as they are.
class Guard extends Component<{ children: ReactNode }, { problem: string }> {
  state = { problem: "" };
  static getDerivedStateFromError(error: unknown) {
    return { problem: reasonOf(error) };
  }
  render(): ReactNode {
    if (!this.state.problem) return this.props.children;
    return <Notice kind="error">This page has failed: {this.state.problem} Load it again.</Notice>;
  }
}

export function Shell({ session, children }: { session: Session; children: ReactNode }) {
  const route = useRoute();
  const server = useStore(info);
  const [help, setHelp] = useState(false);
  const at = route.parts[0] || "buckets";
  const mine = places.filter((one) => session.administrator || !one.administrators);

  useShortcuts([
    ...mine.map((one) => ({
      keys: `g ${one.key}`, text: `Go to ${one.text}`, run: () => go(`#/${one.id}`),
    })),
    { keys: "?", text: "Show these keys", run: () => setHelp(true) },
  ]);

  // A new page is read from its title on.
  const page = at + "/" + (route.parts[1] ?? "");
  useEffect(() => {
    const title = document.querySelector<HTMLElement>("main h1");
    document.title = `${title?.textContent ?? "Strata"} · Strata`;
    if (document.activeElement === document.body) title?.focus({ preventScroll: true });
  }, [page]);

  return (
    <div className="shell">
      <a className="skip" href={location.hash || "#/"} onClick={(event) => {
        event.preventDefault();
        document.querySelector<HTMLElement>("main h1")?.focus();
      }}>To the content</a>
      <nav className="side" aria-label="Sections">
        <a className="brand" href="#/buckets"><Logo /> <span>Strata</span></a>
        <div className="places">
          {mine.map((one) => (
            <a key={one.id} href={`#/${one.id}`} aria-current={one.id === at ? "page" : undefined}>
              <Icon name={one.icon} /> <span>{one.text}</span>
            </a>
          ))}
        </div>
        <div className="who">
          <div className="who_name" title={`Account ${session.account}`}>
            <Icon name="person" size={18} />
            <span><strong>{session.root && session.administrator ? "owner" : session.user}</strong>
              {server && <small>Strata {server.version}</small>}</span>
          </div>
          <ThemeButton />
          <Button kind="quiet" icon="keyboard" label="Keyboard shortcuts" onClick={() => setHelp(true)} />
          <Button kind="quiet" onClick={() => void signOut().catch((error) => tell(reasonOf(error), "error"))}>
            Sign out</Button>
        </div>
      </nav>
      <main>
        {session.administrator && <EmulationBanner />}
        <Guard key={page}>{children}</Guard>
      </main>
      <Tray />
      <Notes />
      <Confirm />
      {help && <Shortcuts onClose={() => setHelp(false)} />}
    </div>
  );
}
