// Indents JSON. Only white space changes, so numbers keep their digits, and members their order.
const depthMost = 64; // beyond it the indentation would be most of the text

// The index behind the string that begins at `from`; the text's length if it is cut.
function stringEnd(text: string, from: number): number {
  for (let at = from + 1; at < text.length; ++at) {
    if (text[at] === "\\") ++at;
    else if (text[at] === '"') return at + 1;
  }
  return text.length;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

// Undefined unless the text is one JSON object or array. whole: false if the text is only its beginning.
export function layOutJson(text: string, whole = true): string | undefined {
  if (!/^\s*[[{]/.test(text) || (whole && !isJson(text))) return undefined;
  const scalar = /-?\d[\d.eE+-]*|true|false|null|[a-z-]{1,4}$/y;
  const out: string[] = [];
  let depth = 0;
  let last = "";
  for (let at = 0; at < text.length;) {
    const mark = text.charAt(at);
    let end = at + 1;
    if (mark === '"') {
      end = stringEnd(text, at);
    } else if (" \t\r\n".includes(mark)) {
      ++at;
      continue;
    } else if (!"[]{},:".includes(mark)) {
      scalar.lastIndex = at;
      if (!scalar.test(text)) return undefined;
      end = scalar.lastIndex;
    }
    if (last && depth === 0) return undefined; // a second value follows
    const opened = last === "[" || last === "{";
    const closes = mark === "]" || mark === "}";
    if (closes) --depth;
    if (last === "," || opened !== closes) out.push("\n", "  ".repeat(depth));
    if ((mark === "[" || mark === "{") && ++depth > depthMost) return undefined;
    out.push(mark === ":" ? ": " : text.slice(at, end));
    last = mark;
    at = end;
  }
  return out.join("");
}

// For an editor: laid out if it can be, and with a last line end.
export function jsonDocument(text: string): string {
  return (layOutJson(text) ?? text.trimEnd()) + "\n";
}
