// One way to call the server: errors become a Failure with one line for people.
import { readTree, textAt } from "./xml";

export class Failure extends Error {
  constructor(message: string, readonly code: string, readonly status: number) {
    super(message);
  }
}

export interface Call {
  method?: string;
  headers?: Record<string, string>;
  body?: BodyInit;
  signal?: AbortSignal;
}

type Listener = () => void;
let signedOut: Listener = () => undefined;
export function whenSignedOut(run: Listener): void {
  signedOut = run;
}

// What a person can do about the errors that come up most.
const advice: Record<string, string> = {
  AccessDenied: "This key may not do that. An administrator can see why under Server, Why denied?",
  "AWS.SimpleQueueService.NonExistentQueue": "There is no such queue in this region. It may have been deleted.",
  AccessControlListNotSupported: "Access control lists are off in this bucket; use a policy.",
  InsufficientStorage: "The drives are full. Delete something or add a drive.",
  SlowDown: "The server is busy. Try again in a moment.",
  BucketNotEmpty: "The bucket still has objects or old versions. Empty it first.",
  NoSuchBucket: "There is no such bucket. It may have been deleted.",
  NoSuchKey: "There is no such object. It may have been deleted.",
  BucketAlreadyExists: "This name is taken by another account. Choose another one.",
  BucketAlreadyOwnedByYou: "You have a bucket of this name already.",
};

export function failureOf(status: number, text: string): Failure {
  if (text.startsWith("{")) {
    try {
      const { error } = JSON.parse(text) as { error: { code: string; message: string } };
      return new Failure(sentence(error.message), error.code, status);
    } catch {
      // Not the server's JSON: the status has to do.
    }
  }
  const tree = text.includes("<") ? readTree(text) : null;
  if (tree) {
    const at = tree.name === "ErrorResponse" ? tree.items.find((one) => one.name === "Error") : tree;
    const code = textAt(at, "Code");
    const message = textAt(at, "Message");
    if (code) return new Failure(advice[code] ?? sentence(message || code), code, status);
  }
  if (status === 0) return new Failure("The server does not respond. Is it running?", "offline", 0);
  if (status === 404) return new Failure("There is no such thing on the server.", "404", status);
  if (status === 403) return new Failure(advice["AccessDenied"] ?? "", "AccessDenied", status);
  return new Failure(`The server responded with status ${status}.`, String(status), status);
}

export function sentence(text: string): string {
  const whole = text.charAt(0).toUpperCase() + text.slice(1);
  return /[.!?]$/.test(whole) ? whole : whole + ".";
}

export function reasonOf(error: unknown): string {
  if (error instanceof Error) return error.message;
  return "Something unexpected went wrong.";
}

export function isAborted(error: unknown): boolean {
  return error instanceof DOMException && error.name === "AbortError";
}

export function noteStatus(status: number): void {
  if (status === 401) signedOut();
}

// The server ends a session that nobody uses. Pages that ask for news by themselves are no use.
const restMs = 60_000;
let touched = 0;
export function watchInput(): void {
  const touch = () => { touched = Date.now(); };
  for (const kind of ["pointerdown", "keydown", "wheel"]) {
    window.addEventListener(kind, touch, { passive: true, capture: true });
  }
  touch();
}

export async function call(path: string, given: Call = {}): Promise<Response> {
  let answer: Response;
  try {
    answer = await fetch(path, {
      method: given.method ?? "GET",
      headers: { "X-Strata-Console": Date.now() - touched < restMs ? "1" : "news", ...given.headers },
      body: given.body,
      signal: given.signal,
      credentials: "same-origin",
      cache: "no-store",
    });
  } catch (error) {
    if (isAborted(error)) throw error;
    throw failureOf(0, "");
  }
  if (answer.ok) return answer;
  noteStatus(answer.status);
  throw failureOf(answer.status, await answer.text());
}

export async function callJson<T>(path: string, given: Call = {}): Promise<T> {
  return (await (await call(path, given)).json()) as T;
}

export function postJson<T>(path: string, body: unknown, signal?: AbortSignal): Promise<T> {
  return callJson<T>(path, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(body),
    signal,
  });
}
