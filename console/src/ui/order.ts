// The order of a list: by one column, up or down. In an address it is "size" or "-size".
export type Columns<Row> = Record<string, (row: Row) => string | number>;
export interface Order { column: string; down: boolean }

// `usual` holds where the text names no column.
export function parseOrder<Row>(text: string | null, columns: Columns<Row>, usual: string): Order {
  const chosen = text && Object.keys(columns).includes(text.replace(/^-/, "")) ? text : usual;
  return { column: chosen.replace(/^-/, ""), down: chosen.startsWith("-") };
}

// A sorted copy. Rows with equal values keep their order.
export function sortRows<Row>(rows: readonly Row[], columns: Columns<Row>, { column, down }: Order): Row[] {
  const valueOf = columns[column];
  if (!valueOf) return [...rows];
  const sign = down ? -1 : 1;
  return [...rows].sort((first, second) => {
    const a = valueOf(first);
    const b = valueOf(second);
    return a < b ? -sign : a > b ? sign : 0;
  });
}
