// Which rows of a list are chosen, and where its keyboard cursor is.
import { useEffect, useState } from "react";
import { Item } from "../api/s3";

export interface Selection {
  cursor: number;
  chosen: Map<string, Item>; // by key
  move: (to: number, range: boolean) => void;
  toggle: (at: number, range: boolean) => void;
  choose: (items: Item[]) => void;
  drop: (gone: (key: string) => boolean) => void;
}

// The cursor and the anchor are keys, because sorting and loading move the rows. If the cursor's row goes, the
// cursor stays where it was.
interface State { scope: string; cursor?: { key: string | undefined; at: number }; anchor?: string; chosen: Map<string, Item> }

const byKey = (items: Item[]) => new Map(items.map((one) => [one.key, one]));

// scope: what the rows are a list of. Nothing of a selection outlives it.
export function useSelection(rows: Item[], scope: string): Selection {
  const fresh = (): State => ({ scope, chosen: new Map() });
  const [kept, setKept] = useState(fresh);
  const state = kept.scope === scope ? kept : fresh();
  useEffect(() => setKept(fresh), [scope]);
  const change = (by: (before: State) => Partial<State>) =>
    setKept((before) => (before.scope === scope ? { ...before, ...by(before) } : before));
  const indexOf = (key: string | undefined) => (key === undefined ? -1 : rows.findIndex((one) => one.key === key));
  const between = (from: number, to: number) => rows.slice(Math.min(from, to), Math.max(from, to) + 1);
  const found = indexOf(state.cursor?.key);
  const cursor = found >= 0 ? found : Math.min(state.cursor?.at ?? -1, rows.length - 1);

  const move = (to: number, range: boolean) => {
    const at = Math.max(0, Math.min(rows.length - 1, to));
    const key = rows[at]?.key;
    if (!range) return change(() => ({ cursor: { key, at }, anchor: key }));
    const anchor = indexOf(state.anchor);
    const from = anchor < 0 ? Math.max(0, cursor) : anchor;
    change(() => ({ cursor: { key, at }, anchor: rows[from]?.key, chosen: byKey(between(from, at)) }));
  };
  const toggle = (at: number, range: boolean) => {
    const row = rows[at];
    if (!row) return;
    const moved = { key: row.key, at };
    change((before) => {
      const anchor = range ? indexOf(before.anchor) : -1;
      if (anchor >= 0) return { cursor: moved, chosen: new Map([...before.chosen, ...byKey(between(anchor, at))]) };
      const chosen = new Map(before.chosen);
      if (!chosen.delete(row.key)) chosen.set(row.key, row);
      return { cursor: moved, anchor: row.key, chosen };
    });
  };
  return {
    cursor, chosen: state.chosen, move, toggle,
    choose: (items) => change(() => ({ chosen: byKey(items) })),
    drop: (gone) => change((before) => ({ chosen: new Map([...before.chosen].filter(([key]) => !gone(key))) })),
  };
}
