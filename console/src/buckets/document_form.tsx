// A form with its document beside it. Whichever side is changed, the other one follows.
import { ReactNode, useEffect, useRef, useState } from "react";
import { putText, s3 } from "../api/s3";
import { Failure } from "../api/http";
import { readTree, writeTree } from "../api/xml";
import { useAction, useLoad } from "../app/load";
import { Codec } from "./codec";
import { Button, Loading, Notice, Problem, tell } from "../ui/parts";
import { jsonDocument } from "../ui/json";
import { confirm } from "../ui/confirm";

export interface DocumentKind<Model> {
  sub: string; // as in ?cors
  title: string;
  lead: ReactNode;
  codec: Codec<Model>;
  form: (model: Model, change: (next: Model) => void) => ReactNode;
  unset: string; // what holds without the document
  add: string; // on the button that begins one
  removable: boolean;
  refused?: string; // what may be behind a refusal
}

function indented(text: string): string {
  if (text.startsWith("{")) return jsonDocument(text);
  const tree = readTree(text);
  return tree ? writeTree(tree) : text;
}

// "": there is none.
async function readDocument(bucket: string, sub: string): Promise<string> {
  try {
    return indented(await (await s3(bucket, "", { query: { [sub]: "" } })).text());
  } catch (error) {
    if (error instanceof Failure && error.status === 404 && error.code !== "NoSuchBucket") return "";
    throw error;
  }
}

export function Editor<Model>({ codec, form, text, onText, disabled = false }: {
  codec: Codec<Model>; text: string; onText: (text: string) => void; disabled?: boolean;
  form: (model: Model, change: (next: Model) => void) => ReactNode;
}) {
  // While the text cannot be read, the form shows what it said before.
  const last = useRef({ model: codec.empty, whole: false });
  let parsed = { ...last.current, whole: false };
  let problem = "";
  try {
    parsed = codec.parse(text);
    last.current = parsed;
  } catch (error) {
    problem = error instanceof Error ? error.message : "This cannot be read.";
  }
  return (
    <div className="both">
      <fieldset disabled={disabled || !parsed.whole} className="both_form">
        {!problem && !parsed.whole && <Notice>This document says more than the form can show. Change it
          in the text.</Notice>}
        {form(parsed.model, (next) => onText(codec.print(next)))}
      </fieldset>
      <div className="both_text">
        <label>
          <span>Document</span>
          <textarea value={text} spellCheck={false} wrap="off" disabled={disabled}
                    rows={Math.min(30, Math.max(8, text.split("\n").length + 1))}
                    onChange={(event) => onText(event.currentTarget.value)} />
        </label>
        {problem && <p className="form_error" role="alert">{problem}</p>}
      </div>
    </div>
  );
}

export function DocumentForm<Model>({ bucket, kind, changed }:
    { bucket: string; kind: DocumentKind<Model>; changed?: () => void }) {
  const { data, error, reload } = useLoad(() => readDocument(bucket, kind.sub), [bucket, kind.sub]);
  const [text, setText] = useState("");
  const { busy, error: problem, run, clear } = useAction(() => { reload(); changed?.(); });
  useEffect(() => { if (data !== undefined) setText(data); }, [data]);
  if (data === undefined) return error ? <Problem text={error} /> : <Loading />;

  const save = () => run(async () => {
    try {
      await putText(bucket, "", { [kind.sub]: "" }, text);
    } catch (error) {
      if (error instanceof Failure && error.status === 403 && kind.refused) throw new Error(kind.refused);
      throw error;
    }
    tell(`${kind.title} saved`);
  });
  const remove = async () => {
    if (!await confirm({ title: `Remove: ${kind.title}`, text: <p>{kind.unset}</p>, action: "Remove" })) return;
    await run(() => s3(bucket, "", { method: "DELETE", query: { [kind.sub]: "" } }));
  };
  const dirty = text !== data;
  return (
    <section className="setting">
      <h2>{kind.title}</h2>
      <p className="lead">{kind.lead}</p>
      {text === "" ? (
        <div className="unset">
          <p>{kind.unset}</p>
          <Button kind="primary" icon="plus" onClick={() => setText(kind.codec.print(kind.codec.empty))}>
            {kind.add}</Button>
        </div>
      ) : (
        <>
          <Editor codec={kind.codec} form={kind.form} text={text}
                  onText={(next) => { clear(); setText(next); }} />
          <Problem text={problem} />
          <div className="save">
            <Button kind="primary" busy={busy} disabled={!dirty} onClick={() => void save()}>Save</Button>
            <Button kind="quiet" disabled={!dirty} onClick={() => { clear(); setText(data); }}>Revert</Button>
            {kind.removable && data !== "" &&
              <Button kind="quiet" icon="trash" disabled={busy} onClick={() => void remove()}>Remove</Button>}
          </div>
        </>
      )}
    </section>
  );
}
