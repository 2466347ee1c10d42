// Who is signed in. The session is the server's: the page holds no secret.
import { call, callJson, Failure, postJson, watchInput, whenSignedOut } from "../api/http";
import { Store } from "./store";

export interface Session {
  user: string;
  account: string;
  root: boolean;
  administrator: boolean;
}
export interface Info {
  version: string;
  secure: boolean;
  region: string;
  s3_url: string;
  ceph: boolean;
}

// Undefined until the server was asked.
export const session = new Store<Session | null | undefined>(undefined);
export const info = new Store<Info | undefined>(undefined);

export async function begin(): Promise<void> {
  watchInput();
  whenSignedOut(() => session.set(null));
  void callJson<Info>("/console/info").then((got) => info.set(got)).catch(() => undefined);
  try {
    session.set(await callJson<Session>("/console/session"));
  } catch (error) {
    if (!(error instanceof Failure) || error.status !== 401) session.set(null);
  }
}

export async function signIn(accessKey: string, secret: string, token: string): Promise<void> {
  const session_token = token || undefined; // temporary keys have one
  session.set(await postJson<Session>("/console/session", { access_key: accessKey, secret, session_token }));
}

export async function signOut(): Promise<void> {
  await call("/console/session", { method: "DELETE" });
  session.set(null);
}
