// Objects as faulty, slow and costly as a cloud's.
import { useRoute } from "../app/route";
import { ClockAndReset } from "./clock";
import { Cost } from "./cost";
import { Faults } from "./faults";
import { ObjectProfiles } from "./profiles";
import { Head, LinkButton, Tabs } from "../ui/parts";

const places = [["faults", "Faults"], ["profiles", "Profiles"], ["cost", "Cost"], ["clock", "Clock and reset"]] as const;

export function EmulationPage() {
  const at = useRoute().parts[1] || "faults";
  return (
    <>
      <Head title="Emulation"><LinkButton to="#/server/trace" icon="search">See the trace</LinkButton></Head>
      <Tabs label="Emulation" tabs={places.map(([id, text]) => ({
        to: id === "faults" ? "#/emulation" : `#/emulation/${id}`, text, on: at === id,
      }))} />
      {at === "profiles" ? <ObjectProfiles /> : at === "cost" ? <Cost />
        : at === "clock" ? <ClockAndReset /> : <Faults />}
    </>
  );
}
