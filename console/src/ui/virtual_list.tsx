// A list of any length: only the rows in view are elements of the page.
import { ReactNode, useEffect, useLayoutEffect, useRef, useState } from "react";

// Browsers cannot make elements of any height. Beyond this a step of the scroll bar is more rows.
const heightMax = 12_000_000;

interface Given {
  count: number;
  rowHeight: number;
  render: (index: number) => ReactNode;
  cursor: number; // kept in view when it moves
  cursorKey: string | undefined; // of its row: rows that are added above it are no move
  onRange: (first: number, last: number) => void;
  children?: ReactNode; // above the rows, and stays there
  foot?: ReactNode;
}

export function VirtualList({ count, rowHeight, render, cursor, cursorKey, onRange, children, foot }: Given) {
  const box = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const [view, setView] = useState(600);
  const whole = count * rowHeight;
  const height = Math.min(whole, heightMax);
  const spare = Math.max(1, height - view);
  const ratio = whole > height ? (whole - view) / spare : 1;

  const first = Math.max(0, Math.floor((top * ratio) / rowHeight) - 6);
  const last = Math.min(count, Math.ceil((top * ratio + view) / rowHeight) + 6);

  useLayoutEffect(() => {
    const shown = box.current;
    if (!shown) return undefined;
    const measure = new ResizeObserver(() => setView(shown.clientHeight));
    measure.observe(shown);
    return () => measure.disconnect();
  }, []);

  useEffect(() => onRange(first, last), [first, last, count]);

  useEffect(() => {
    const shown = box.current;
    if (!shown || cursor < 0) return;
    const from = (cursor * rowHeight) / ratio;
    const head = rowHeight * 1.2;
    if (from < shown.scrollTop) shown.scrollTop = from;
    else if (from + rowHeight / ratio > shown.scrollTop + view - head) {
      shown.scrollTop = from + rowHeight - view + head;
    }
  }, [cursorKey]);

  const rows: ReactNode[] = [];
  for (let index = first; index < last; ++index) rows.push(render(index));
  // Where the first drawn row begins, so that what is in view fits the scroll position.
  const offset = ratio === 1 ? first * rowHeight : top - (top * ratio - first * rowHeight);
  return (
    <div className="virtual" ref={box} onScroll={(event) => setTop(event.currentTarget.scrollTop)}>
      {children}
      <div role="presentation" style={{ height, position: "relative" }}>
        <div role="presentation" style={{ transform: `translateY(${offset}px)` }}>{rows}</div>
      </div>
      {foot}
    </div>
  );
}
