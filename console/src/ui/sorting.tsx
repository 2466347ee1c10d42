// Column titles that sort their list. The order is part of the page's address.
import { ReactNode } from "react";
import { go, useRoute, withQuery } from "../app/route";
import { Icon } from "./icons";
import { Columns, Order, parseOrder, sortRows } from "./order";

interface Given { order: Order; by: string; children: ReactNode }

export function useOrder<Row>(columns: Columns<Row>, usual = "name"): Order {
  return parseOrder(useRoute().query.get("sort"), columns, usual);
}

export function useSorted<Row>(rows: readonly Row[] | undefined, columns: Columns<Row>, usual = "name") {
  const order = useOrder(columns, usual);
  return { order, sorted: sortRows(rows ?? [], columns, order) };
}

export function ariaSort(order: Order, by: string): "ascending" | "descending" | undefined {
  return order.column !== by ? undefined : order.down ? "descending" : "ascending";
}

export function SortButton({ order, by, children }: Given) {
  const route = useRoute();
  const chosen = order.column === by;
  return (
    <button type="button" className="sort"
            onClick={() => go(withQuery(route, { sort: chosen && !order.down ? `-${by}` : by }), true)}>
      {children}{chosen && <Icon name={order.down ? "down" : "up"} size={14} />}
    </button>
  );
}

export function SortTitle({ wideOnly, ...given }: Given & { wideOnly?: boolean }) {
  return (
    <th scope="col" className={wideOnly ? "wide_only" : undefined} aria-sort={ariaSort(given.order, given.by)}>
      <SortButton {...given} />
    </th>
  );
}
