// A line above every page while rules, profiles or a moved clock change what clients get.
import { useEffect } from "react";
import { control } from "../api/control";
import { useLoad } from "../app/load";
import { Store } from "../app/store";
import { inForce } from "./rules";
import { Notice } from "../ui/parts";

const changes = new Store(0);
// The line follows the page's own changes at once, and those of others on its beat.
export function emulationChanged(): void {
  changes.change((before) => before + 1);
}

export function EmulationBanner() {
  const { data, reload } = useLoad(() => control("GET /v1/status"), [], 5000);
  useEffect(() => changes.subscribe(reload), [reload]);
  const lines = data ? inForce(data) : [];
  if (lines.length === 0) return null;
  return (
    <Notice kind="warning">
      <ul className="in_force">{lines.map(({ text, to }) =>
        <li key={to}><a href={to}>{text}</a></li>)}</ul>
    </Notice>
  );
}
