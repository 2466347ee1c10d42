// Where a new volume is to be. Only a server whose objects are on Ceph offers the choice.
import { useState } from "react";
import { info } from "../app/session";
import { useStore } from "../app/store";
import { SwitchField } from "../ui/fields";

// `place` goes into the request, `field` into the form.
export function usePlace() {
  const offered = useStore(info)?.ceph ?? false;
  const [wanted, setWanted] = useState(true);
  const place: { on?: "ceph" } = offered && wanted ? { on: "ceph" } : {};
  const field = offered && <SwitchField label="On Ceph" value={wanted} onChange={setWanted}
    help="Every server has it. Otherwise it is a file of the one server that makes it." />;
  return { place, field };
}
