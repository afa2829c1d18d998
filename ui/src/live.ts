// What is known of all rollouts, kept true by the stream of events.
import { useEffect, useState } from "preact/hooks";
import { keyIsTold, listen, login, Refusal, type List, type Row } from "./api";

type State = "connecting" | "live" | "lost" | "full" | "key" | "out";
export const live = {
  rows: new Map<string, Row>(),
  /** Counts what has changed in them. */
  version: 0,
  state: "connecting" as State,
  synced: false,
  problem: null as string | null,
  unheard: null as string | null,
  /** What the server's clock is ahead of ours. */
  aheadMs: 0,
};
export const idOf = (r: { namespace: string; name: string }) => `${r.namespace}/${r.name}`;
export const serverNow = () => Date.now() + live.aheadMs;

const listeners = new Set<() => void>();
let told = false;
function changed() {
  // Many changes at once are drawn once.
  if (told) return;
  told = true;
  requestAnimationFrame(() => {
    told = false;
    listeners.forEach((listener) => listener());
  });
}
/** Draw again whenever something has changed. */
export function useLive() {
  const [, draw] = useState({});
  useEffect(() => {
    const listener = () => draw({});
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }, []);
  return live;
}
/** Draw again each second, for what is told relative to now. */
export function useClock() {
  const [, draw] = useState({});
  useEffect(() => {
    const timer = setInterval(() => draw({}), 1000);
    return () => clearInterval(timer);
  }, []);
  return serverNow();
}

export function setServerNow(now: string) {
  const ahead = Date.parse(now) - Date.now();
  // Times have whole seconds, and an answer takes a moment.
  live.aheadMs = Math.abs(ahead) < 2000 ? 0 : ahead;
}

function take(event: string, data: unknown) {
  if (event === "list") {
    const list = data as List;
    live.rows = new Map(list.rollouts.map((row) => [idOf(row), row]));
    live.synced = list.synced;
    live.problem = list.problem;
    live.unheard = list.unheard;
    setServerNow(list.now);
  } else if (event === "change") {
    live.rows.set(idOf(data as Row), data as Row);
  } else if (event === "gone") {
    live.rows.delete(idOf(data as Row));
  }
  live.state = "live";
  live.version++;
  changed();
}

let stream: AbortController | undefined;
// A stream that was opened before would go on, and its next event would show the rollouts again.
login.ended = (why) => {
  stream?.abort();
  live.state = "out";
  live.problem = why;
  changed();
};

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const shown = () =>
  new Promise<void>((resolve) => {
    if (!document.hidden) return resolve();
    document.addEventListener("visibilitychange", () => resolve(), { once: true });
  });

/** Goes on for good. A tab that nobody sees holds no connection: a browser has only six for each server. */
export async function follow() {
  for (let tries = 0; ; tries++) {
    await shown();
    const end = (stream = new AbortController());
    const hide = () => document.hidden && end.abort();
    document.addEventListener("visibilitychange", hide);
    let full = false;
    try {
      await listen((event, data) => {
        tries = 0;
        take(event, data);
      }, end);
    } catch (error) {
      if (error instanceof Refusal && (error.status === 401 || error.status === 403)) {
        live.state = keyIsTold ? "out" : "key";
        live.problem = error.message;
        changed();
        return;
      }
      full = error instanceof Refusal && error.status === 503;
    }
    document.removeEventListener("visibilitychange", hide);
    if (document.hidden) continue;
    if (live.state === "out") return;
    live.state = full ? "full" : "lost";
    changed();
    await pause(Math.min(500 * 2 ** tries, 10_000));
  }
}
