// The order of a folder's rows: folders first, whichever column sorts the list.
import { Entry } from "../api/s3";
import { Columns, Order, sortRows } from "../ui/order";

export const entryColumns: Columns<Entry> = {
  name: (one) => one.key, size: (one) => one.size, changed: (one) => one.modified,
};

// In any other order, rows that are loaded later would move those in view.
export const isServersOrder = (order: Order) => order.column === "name" && !order.down;

// listed: in the server's order, which is by name.
export function orderEntries(listed: readonly Entry[], order: Order): Entry[] {
  const rows = isServersOrder(order) ? listed : sortRows(listed, entryColumns, order);
  return rows.filter((one) => one.folder).concat(rows.filter((one) => !one.folder));
}
