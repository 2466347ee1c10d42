// Asks before something that cannot be taken back. What is dear is typed out.
import { ReactNode, useEffect, useState } from "react";
import { Store, useStore } from "../app/store";
import { Button, Dialog } from "./parts";
import { FormFoot, TextField } from "./fields";

interface Question {
  title: ReactNode;
  text: ReactNode;
  action: string;
  typed?: string; // has to be typed first
}
interface Asked extends Question { answer: (yes: boolean) => void }

const asked = new Store<Asked | null>(null);

export function confirm(question: Question): Promise<boolean> {
  asked.now()?.answer(false);
  return new Promise((resolve) => {
    asked.set({ ...question, answer: (yes) => { asked.set(null); resolve(yes); } });
  });
}

export function Confirm() {
  const question = useStore(asked);
  // A question is about the page behind it, and ends with that page or the session.
  useEffect(() => {
    const cancel = () => asked.now()?.answer(false);
    window.addEventListener("hashchange", cancel);
    return () => { window.removeEventListener("hashchange", cancel); cancel(); };
  }, []);
  return question && <Ask question={question} />;
}

function Ask({ question }: { question: Asked }) {
  const [typed, setTyped] = useState("");
  const ready = !question.typed || typed === question.typed;
  return (
    <Dialog title={question.title} onClose={() => question.answer(false)}>
      <form onSubmit={(event) => { event.preventDefault(); if (ready) question.answer(true); }}>
        <div className="text">{question.text}</div>
        {question.typed && <TextField label={`Type ${question.typed} to confirm`} value={typed}
                                      onChange={setTyped} focus />}
        <FormFoot>
          <Button onClick={() => question.answer(false)}>Cancel</Button>
          <Button submit kind="danger" disabled={!ready}>{question.action}</Button>
        </FormFoot>
      </form>
    </Dialog>
  );
}
