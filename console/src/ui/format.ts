// Numbers and times, as people read them.
const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

export function bytes(count: number): string {
  let value = count;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    ++unit;
  }
  const digits = unit === 0 || value >= 100 ? 0 : value >= 10 ? 1 : 2;
  return `${Number(value.toFixed(digits))} ${units[unit]}`;
}

export function count(value: number): string {
  return Math.round(value).toLocaleString("en");
}

export function plural(value: number, one: string, many = one + "s"): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

// "10G", "1.5 TiB", "4096": null if it is none.
export function parseSize(text: string): number | null {
  const parts = /^\s*(\d+(?:\.\d+)?)\s*([kmgtp]?)(?:i?b)?\s*$/i.exec(text);
  if (!parts) return null;
  const power = " kmgtp".indexOf((parts[2] || " ").toLowerCase());
  const value = Math.round(Number(parts[1]) * 1024 ** power);
  return Number.isSafeInteger(value) ? value : null;
}

export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return `${hours} h ${minutes % 60} min`;
  return `${Math.floor(hours / 24)} days`;
}

// Exact, unlike duration(): "1 day 2 h 5 s".
export function period(seconds: number): string {
  const days = Math.floor(seconds / 86_400);
  const rest = [[Math.floor(seconds / 3600) % 24, "h"], [Math.floor(seconds / 60) % 60, "min"], [seconds % 60, "s"]];
  return [days && plural(days, "day"), ...rest.map(([value, unit]) => value && `${value} ${unit}`)]
    .filter(Boolean).join(" ") || "0 s";
}

export function latency(seconds: number | null): string {
  if (seconds === null) return "–";
  if (seconds < 0.001) return `${Math.round(seconds * 1e6)} µs`;
  if (seconds < 1) return `${Number((seconds * 1000).toPrecision(3))} ms`;
  return `${Number(seconds.toPrecision(3))} s`;
}

const dayFormat = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", year: "numeric" });
const timeFormat = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit" });
const fullFormat = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" });

// Today's times without the day, others without the time; the title of an element has all of it.
export function when(at: string | number): string {
  const date = new Date(at);
  if (!at || Number.isNaN(date.getTime())) return "–";
  const today = new Date().toDateString() === date.toDateString();
  return today ? `today ${timeFormat.format(date)}` : dayFormat.format(date);
}

export function fullTime(at: string | number): string {
  const date = new Date(at);
  return !at || Number.isNaN(date.getTime()) ? "" : fullFormat.format(date);
}

// Names may have characters that cannot be seen, or that turn the text around them. Each shows as
// a mark, so that two names that differ look different.
const unseen = /[\u0000-\u001f\u007f-\u009f\u00ad\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]|^ | $/g;
export function visibleName(name: string): string {
  return name.replace(unseen, (one) => {
    if (one === " ") return "␣";
    return `‹U+${one.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}›`;
  });
}

export function lastPart(key: string): string {
  const cut = key.endsWith("/") ? key.slice(0, -1) : key;
  return key.slice(cut.lastIndexOf("/") + 1);
}
