// The server's clock, and the reset of all data. Both need a server that was started for tests.
import { useState } from "react";
import { control } from "../api/control";
import { useAction, useLoad } from "../app/load";
import { emulationChanged } from "./banner";
import { confirm } from "../ui/confirm";
import { FormFoot, SelectField, TextField } from "../ui/fields";
import { fullTime, period } from "../ui/format";
import { Button, CopyLine, Facts, Loading, Notice, Problem, tell } from "../ui/parts";

const units = [
  { value: "86400", text: "days" }, { value: "3600", text: "hours" }, { value: "60", text: "minutes" },
  { value: "1", text: "seconds" },
];

function Advance({ changed }: { changed: () => void }) {
  const [amount, setAmount] = useState("1");
  const [unit, setUnit] = useState("86400");
  const { busy, error, run } = useAction(changed);
  const advance = () => run(async () => {
    const seconds = Number(amount) * Number(unit);
    await control("POST /v1/clock", { advance: seconds });
    tell(`The clock has advanced by ${period(seconds)}`);
  });
  return (
    <form onSubmit={(event) => { event.preventDefault(); void advance(); }}>
      <div className="pair_fields">
        <TextField label="Advance by" type="number" min={0} value={amount} onChange={setAmount} required />
        <SelectField label="Unit" value={unit} onChange={setUnit} choices={units} />
      </div>
      <p className="help">What becomes due happens at once: lifecycle rules delete objects, retentions end, restores
        complete and messages expire. Only a reset turns the clock back.</p>
      <FormFoot error={error}><Button submit kind="primary" busy={busy}>Advance the clock</Button></FormFoot>
    </form>
  );
}

function Reset({ changed }: { changed: () => void }) {
  const { busy, error, run } = useAction(changed);
  const reset = async () => {
    if (!await confirm({ title: "Erase all data?", action: "Erase everything", typed: "reset",
      text: <p>This includes locked objects and the data of tests that are running now. It cannot be undone.</p>,
    })) return;
    if (await run(() => control("POST /v1/reset"))) tell("The server is reset");
  };
  return (
    <section className="setting">
      <h2>Reset</h2>
      <p className="lead">Erases all buckets, queues, topics, volumes, snapshots, users, fault rules and the trace, and
        brings back the real time. Then the server makes its initial buckets and volumes again.</p>
      <Button kind="danger" icon="trash" busy={busy} onClick={() => void reset()}>Reset the server…</Button>
      <Problem text={error} />
    </section>
  );
}

export function ClockAndReset() {
  const clock = useLoad(() => control("GET /v1/clock"), [], 1000);
  const status = useLoad(() => control("GET /v1/status"), []);
  const error = clock.error || status.error;
  if (!clock.data || !status.data) return error ? <Problem text={error} /> : <Loading />;
  // "on: ..." where both are allowed; otherwise absent, or the reason why they are not.
  const { testing } = status.data;
  const allowed = testing?.startsWith("on:") ?? false;
  const ahead = clock.data.offset_seconds;
  const changed = () => { clock.reload(); emulationChanged(); };
  return (
    <>
      <Problem text={error} />
      <div className="grid">
        <section className="setting">
          <h2>Clock</h2>
          <Facts rows={[["The server's time", fullTime(clock.data.now)], ["Advanced by", ahead ? period(ahead) : "nothing"]]} />
          {allowed && <Advance changed={changed} />}
        </section>
        {allowed ? <Reset changed={changed} /> : <section className="setting">
          <h2>Advance and reset are off</h2>
          <p className="lead">Both can destroy data. They need a server that is started with <code>--testing</code> on
            a new data folder, and do not work on Ceph.</p>
          {testing && <Notice kind="warning">Testing is {testing}</Notice>}
          <CopyLine text="strata serve --testing --data /tmp/strata-tests" />
        </section>}
      </div>
    </>
  );
}
