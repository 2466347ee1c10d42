// The small parts that every page is made of.
import { ReactNode, useEffect, useId, useRef, useState } from "react";
import { Icon, IconName } from "./icons";
import { Store, useStore } from "../app/store";
import { visibleName } from "./format";

interface ButtonGiven {
  children?: ReactNode;
  onClick?: () => void;
  icon?: IconName;
  kind?: "primary" | "quiet" | "danger";
  busy?: boolean;
  disabled?: boolean;
  submit?: boolean;
  label?: string; // of a button that shows an icon alone
}

export function Button(given: ButtonGiven) {
  const { icon, kind = "", busy = false, label } = given;
  return (
    <button type={given.submit ? "submit" : "button"} disabled={given.disabled || busy}
            className={`button ${kind} ${given.children ? "" : "bare"}`} onClick={given.onClick}
            aria-label={label} title={label} aria-busy={busy}>
      {busy ? <span className="spinner" /> : icon && <Icon name={icon} size={18} />}
      {given.children}
    </button>
  );
}

export function LinkButton({ to, icon, children, kind = "" }:
    { to: string; icon?: IconName; children: ReactNode; kind?: string }) {
  return <a className={`button ${kind}`} href={to}>{icon && <Icon name={icon} size={18} />}{children}</a>;
}

// Names are text, whatever they hold; characters that cannot be seen show as marks.
export function Name({ children }: { children: string }) {
  return <bdi className="name">{visibleName(children)}</bdi>;
}

export function Notice({ kind = "info", children, onClose }:
    { kind?: "info" | "error" | "good" | "warning"; children: ReactNode; onClose?: () => void }) {
  const icon = kind === "good" ? "check" : kind === "info" ? "info" : "warning";
  return (
    <div className={`notice ${kind}`} role={kind === "error" ? "alert" : "status"}>
      <Icon name={icon} size={18} />
      <div>{children}</div>
      {onClose && <Button icon="close" kind="quiet" label="Close" onClick={onClose} />}
    </div>
  );
}

export function Problem({ text }: { text: string }) {
  return text ? <Notice kind="error">{text}</Notice> : null;
}

export function Empty({ icon, title, children }:
    { icon: IconName; title: string; children?: ReactNode }) {
  return (
    <div className="empty">
      <Icon name={icon} size={36} />
      <h2>{title}</h2>
      {children}
    </div>
  );
}

export function Loading({ what = "Loading" }: { what?: string }) {
  return <p className="loading" role="status"><span className="spinner" /> {what}…</p>;
}

export function Head({ title, lead, children, back }:
    { title: ReactNode; lead?: ReactNode; children?: ReactNode; back?: { to: string; text: string } }) {
  return (
    <header className="head">
      <div>
        {back && <a className="back" href={back.to}><Icon name="left" size={16} />{back.text}</a>}
        <h1 tabIndex={-1}>{title}</h1>
        {lead && <p className="lead">{lead}</p>}
      </div>
      {children && <div className="actions">{children}</div>}
    </header>
  );
}

export interface Tab { to: string; text: string; on: boolean }
// look: "subnav" is a column where the page is wide.
export function Tabs({ tabs, label, look = "tabs" }: { tabs: Tab[]; label: string; look?: "tabs" | "subnav" }) {
  const row = useRef<HTMLElement>(null);
  const chosen = tabs.findIndex((one) => one.on);
  // On a phone the row is wider than the page.
  useEffect(() => {
    const at = row.current?.children[chosen] as HTMLElement | undefined;
    if (!row.current || !at) return;
    row.current.scrollLeft = at.offsetLeft - row.current.offsetLeft - row.current.clientWidth / 3;
  }, [chosen]);
  return (
    <nav className={look} aria-label={label} ref={row}>
      {tabs.map((one) =>
        <a key={one.to} href={one.to} aria-current={one.on ? "page" : undefined}>{one.text}</a>)}
    </nav>
  );
}

export function Badge({ kind = "",
  children }: { kind?: "" | "good" | "warning" | "bad" | "accent"; children: ReactNode }) {
  return <span className={`badge ${kind}`}>{children}</span>;
}

export function Meter({ share, text, kind = "" }: { share: number; text: string; kind?: string }) {
  const width = `${Math.max(0, Math.min(1, share || 0)) * 100}%`;
  return (
    <div className={`meter ${kind}`} role="progressbar" aria-label={text} aria-valuemin={0}
         aria-valuemax={100} aria-valuenow={Math.round((share || 0) * 100)}>
      <span style={{ width }} />
    </div>
  );
}

export function Facts({ rows }: { rows: [string, ReactNode][] }) {
  return (
    <dl className="facts">
      {rows.map(([name, value]) => <div key={name}><dt>{name}</dt><dd>{value}</dd></div>)}
    </dl>
  );
}

async function copyText(text: string, from: HTMLElement | null): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Pages that are not secure have no clipboard: mark the text, so that Ctrl-C takes it.
    if (from) getSelection()?.selectAllChildren(from);
    return document.execCommand("copy");
  }
}

// A line to paste elsewhere.
export function CopyLine({ text, label }: { text: string; label?: string }) {
  const [done, setDone] = useState(false);
  const line = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!done) return undefined;
    const timer = window.setTimeout(() => setDone(false), 2000);
    return () => window.clearTimeout(timer);
  }, [done]);
  return (
    <div className="copy">
      {label && <span className="copy_label">{label}</span>}
      <div>
        <code ref={line} tabIndex={0}>{text}</code>
        <Button kind="quiet" icon={done ? "check" : "copy"} label={done ? "Copied" : "Copy"}
                onClick={() => void copyText(text, line.current).then(setDone)} />
      </div>
    </div>
  );
}

interface DialogGiven {
  title: ReactNode;
  onClose: () => void;
  children: ReactNode;
  wide?: boolean;
}
// The browser's own dialog: it keeps the focus inside, and gives it back at the end.
export function Dialog({ title, onClose, children, wide = false }: DialogGiven) {
  const box = useRef<HTMLDialogElement>(null);
  const name = useId();
  useEffect(() => {
    const shown = box.current;
    const before = document.activeElement;
    if (shown && !shown.open) shown.showModal();
    // It would begin at its first button.
    shown?.querySelector<HTMLElement>("[data-focus]")?.focus();
    return () => {
      shown?.close();
      if (before instanceof HTMLElement && before.isConnected) before.focus();
    };
  }, []);
  return (
    <dialog ref={box} className={wide ? "wide" : ""} aria-labelledby={name}
            onCancel={(event) => { event.preventDefault(); onClose(); }}
            onClick={(event) => { if (event.target === box.current) onClose(); }}>
      <div className="dialog">
        <header>
          <h2 id={name}>{title}</h2>
          <Button icon="close" kind="quiet" label="Close" onClick={onClose} />
        </header>
        {children}
      </div>
    </dialog>
  );
}

interface Note { id: number; kind: "good" | "error"; text: string }
const notes = new Store<Note[]>([]);
let lastNote = 0;
// A line at the foot of the page that goes by itself; errors stay until they are closed.
export function tell(text: string, kind: Note["kind"] = "good"): void {
  const id = ++lastNote;
  notes.change((before) => [...before.slice(-3), { id, kind, text }]);
  if (kind === "good") window.setTimeout(() => drop(id), 5000);
}
function drop(id: number): void {
  notes.change((before) => before.filter((one) => one.id !== id));
}
export function Notes() {
  return (
    <div className="notes" aria-live="polite">
      {useStore(notes).map((one) =>
        <Notice key={one.id} kind={one.kind} onClose={() => drop(one.id)}>{one.text}</Notice>)}
    </div>
  );
}
