// One more call for each row of a list.
import { Failure } from "../api/http";

const atOnce = 4; // of a browser's six connections

// Undefined for a row whose call is refused: a key may list what it may not read, and a row may be gone.
export async function detailsOf<Row, Detail>(rows: Row[], read: (row: Row) => Promise<Detail | undefined>):
    Promise<(Detail | undefined)[]> {
  const refused = (error: unknown) => {
    if (error instanceof Failure && error.status >= 400 && error.status < 500) return undefined;
    throw error;
  };
  const out: (Detail | undefined)[] = [];
  for (let at = 0; at < rows.length; at += atOnce) {
    out.push(...await Promise.all(rows.slice(at, at + atOnce).map((row) => read(row).catch(refused))));
  }
  return out;
}
