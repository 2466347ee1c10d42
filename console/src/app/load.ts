// What a part of the page shows from the server: loaded when it appears, again on request or on a
// beat, and never by a page that nobody looks at.
import { useCallback, useEffect, useRef, useState } from "react";
import { isAborted, reasonOf } from "../api/http";

export interface Loaded<T> {
  data: T | undefined;
  error: string;
  loading: boolean;
  reload: () => void;
}

export function useLoad<T>(load: (signal: AbortSignal) => Promise<T>, on: readonly unknown[],
                           everyMs = 0): Loaded<T> {
  const [data, setData] = useState<T | undefined>(undefined);
  const [error, setError] = useState("");
  const [loading, setLoading] = useState(true);
  const [turn, setTurn] = useState(0);
  const latest = useRef(load);
  latest.current = load;
  const shown = useRef("");
  const what = JSON.stringify(on);

  useEffect(() => {
    const end = new AbortController();
    let timer = 0;
    if (shown.current !== what) {
      shown.current = what;
      setData(undefined);
      setError("");
    }
    const next = () => {
      if (everyMs > 0 && !end.signal.aborted) timer = window.setTimeout(run, everyMs);
    };
    const run = async () => {
      if (document.hidden && everyMs > 0) return next();
      setLoading(true);
      try {
        const got = await latest.current(end.signal);
        if (end.signal.aborted) return;
        setData(got);
        setError("");
      } catch (problem) {
        if (end.signal.aborted || isAborted(problem)) return;
        setError(reasonOf(problem));
      }
      setLoading(false);
      next();
    };
    void run();
    return () => {
      end.abort();
      window.clearTimeout(timer);
    };
  }, [what, turn, everyMs]);

  const reload = useCallback(() => setTurn((before) => before + 1), []);
  // Until the effect has run, the state is that of what was shown before.
  if (shown.current !== what) return { data: undefined, error: "", loading: true, reload };
  return { data, error, loading, reload };
}

// For a button: runs the work, keeps its error, and says whether it is under way.
// `done` runs after each work that succeeds.
export function useAction(done?: () => void) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState("");
  const run = async (work: () => Promise<unknown>) => {
    setBusy(true);
    setError("");
    try {
      await work();
      done?.();
      return true;
    } catch (problem) {
      if (!isAborted(problem)) setError(reasonOf(problem));
      return false;
    } finally {
      setBusy(false);
    }
  };
  return { busy, error, clear: () => setError(""), run };
}
