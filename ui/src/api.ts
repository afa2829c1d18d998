// The JSON interface of docs/reference/ui.md: its types, the key, questions and the stream.
import type { Run } from "./outcome";
import type { Settings } from "./state";

export interface Step {
  at: string;
  weight: number;
  phase: string;
  what: string;
  /** The release stays at its step, and is only checked. */
  onlyChecks: boolean;
  /** By pods: "one of five pods (20%)". */
  podShare?: string;
  /**
   * Who reaches the new version: "25% of the traffic", "matching requests", "a copy of the
   * requests".
   */
  audience: string;
}
/**
 * The tool that deploys the target, if that is not kubectl, and Helm's two commands for a revert.
 */
export interface DeployTool {
  tool?: "Helm" | "Flux" | "Argo CD";
  history?: string;
  rollback?: string;
}
export interface Row {
  namespace: string;
  name: string;
  phase: string;
  weight: number;
  /** An A/B test: that share of the requests that match. */
  matched: boolean;
  /** The new version gets a copy of the requests, and its responses are discarded. */
  mirrored?: boolean;
  audience: string;
  failedChecks: number;
  /** The failed checks that rolled it back, or that it had at its abort. A rollback resets `failedChecks`. */
  checksAtRollback?: number;
  threshold: number;
  /** Checks in a row whose metrics could not be read, and how many of those roll it back. */
  unreadChecks: number;
  unreadThreshold: number;
  paused: boolean;
  /** A rollback has begun, and the phase is not Failed yet. */
  rollingBack?: boolean;
  waits: string | null;
  needsPerson: boolean;
  /** How near a release that fails is to its rollback, up to 1; 0 = all is well. */
  trouble: number;
  since: string | null;
  /** The next tick, and the first one that does more than check. */
  next: Step | null;
  nextStep: Step | null;
  podShare?: string;
  /** Target and primary agree, and nothing is pending. */
  inSync?: boolean;
  promotionAt: string | null;
  /** When its wait ends at the latest, if the clock ends it. */
  waitEndsAt?: string;
  /** The last check of its newest release has passed on few requests. */
  fewRequests?: boolean;
  /** Gates that are known to let every release through. */
  openGates: string[];
  /** What its newest release changes: "app:1 → app:2". */
  change: string | null;
  /** Its target went back. The phase may be Succeeded all the same. */
  cancelled?: boolean;
  /** A person has promoted its newest release. */
  byPerson?: boolean;
  group?: string;
  /** Its release counts against the limits on rollouts. */
  hasTurn?: boolean;
  /** It waits for its turn, at this limit. */
  queue?: "namespace" | "cluster";
}
export interface List {
  now: string;
  synced: boolean;
  problem: string | null;
  unheard: string | null;
  rollouts: Row[];
}
export interface Check {
  metric: string;
  value: number | null;
  min: number | null;
  max: number | null;
  verdict: "pass" | "fail" | "none" | "error" | "wait" | null;
  observeOnly?: boolean;
  /** The value is out of bounds, but only one of few requests was bad. */
  forgiven?: boolean;
  /** A mean without a bound. `primary` is the primary's mean, if the last check has compared them. */
  relative?: boolean;
  primary?: number;
  unit?: "%" | "ms";
  at: string | null;
  windowMs: number | null;
  query: string | null;
  error: string | null;
}
export interface Happening {
  /** The last and the first time. */
  at: string;
  first: string;
  type: string;
  /** The kind of event, as in a simulation; null for what somebody else has said. */
  event: string | null;
  count: number;
  weight: number | null;
  message: string;
  /** The metric of which it tells that it did not pass. */
  metric: string | null;
  values: Record<string, number> | null;
}
/** What the release was like after one of its steps. */
export interface Moment {
  at: string;
  weight: number;
  values: Record<string, number>;
  /** The metrics that were beyond their bounds. */
  failed: string[];
  /** The old version's values, where a judge has asked for them. */
  primary?: Record<string, number>;
}
export interface Past {
  id: string;
  began: string;
  ended: string | null;
  result: string;
  weight: number | null;
  workMs: number | null;
  waitMs: number | null;
  why: string | null;
  change: string | null;
  /** Only of a release that the status remembers; the record says it in `why`. */
  byPerson?: boolean;
  fewRequests?: boolean;
}
/** A release as the Canary's status has it. */
export interface Release {
  began: string;
  change: string;
  /** The images of the primary and of the target when it began, by container. */
  before?: Record<string, string>;
  after?: Record<string, string>;
  result: string | null;
  /** Its result is Failed only because its promotion missed the deadline. */
  late?: boolean;
  byPerson?: boolean;
  fewRequests?: boolean;
}
export interface Pod {
  name: string;
  ready: boolean;
  hasUsers: boolean;
  /** Why it is not ready. */
  trouble: string | null;
  restarts: number;
  restartCause: string | null;
  restartedAt: string | null;
}
/** The primary or the canary. Without the right to list pods, only `count` and `ready` are known. */
export interface Version {
  /** In place, the word for these pods: "stable", "new", "old", "others" or "all". */
  role?: string;
  workload: string;
  images: Record<string, string>;
  count: number;
  ready: number;
  withUsers: number | null;
  /** Pods that still run the previous version. */
  outdated?: number;
  restarts: number | null;
  /** Not all, if there are many; those in trouble come first. */
  pods: Pod[];
}
export interface Pods {
  primary: Version | null;
  canary: Version | null;
  problem: string | null;
}
export interface Holder {
  kind: string;
  name: string | null;
  answer: string | null;
  since: string | null;
  /** Its deadline, or when its window opens. */
  until: string | null;
  /** The release goes on at `until`, which is then no deadline. */
  endsByItself?: boolean;
  advice: string | null;
}
export interface Action {
  action: string;
  gate: string | null;
  allowed: boolean;
  effect: string;
  /** Of a gate, where its load tester tells: closed, open for this (or the next) release, open. */
  state?: string | null;
  /** The release that passes if the gate is opened once; null = it opens only for all. */
  once?: "this" | "next" | null;
  /** Of `approve`: names the manual step that waits. */
  step?: number;
  /** Why an approval for one release may cover more. */
  warning?: string | null;
}
export interface Rollout extends Row {
  /** Why a gate has no button. */
  gateNotes?: string[];
  now: string;
  /** The start of a kubectl command for this cluster. */
  kubectl: string;
  version: string;
  provider: string | null;
  strategy: string | null;
  testers?: string;
  target: string | null;
  inPlace?: boolean;
  intervalMs: number | null;
  /** Of a blue/green or an A/B test. */
  iterations?: { done: number; of: number };
  /** Of a release by weights; `step` is 0 before the first one. */
  progress?: { step: number; of: number; remaining: { weight: number; manual: boolean }[] };
  stay?: { watch: boolean; done: number; of: number };
  /** The other members of its group that the user may see. */
  members?: (Row & { goesBack: boolean })[];
  why: string | null;
  checks: Check[];
  holder: Holder | null;
  pods: Pods | null;
  /** Between releases: which version serves, and what to do. */
  serving: string[];
  /**
   * After a rollback: a command that restores the whole revision that serves, or else the first
   * thing that differs.
   */
  revert?: DeployTool & {
    command?: string;
    differs?: string;
  };
  /** After a promotion: a command that restores the whole revision before it, if there is one. */
  wayBack?: DeployTool & { command?: string };
  release: Release | null;
  earlier: Release[];
  timeline: Happening[];
  /** All steps of the release; null where the operator does not keep them. */
  course: Moment[] | null;
  steps: Step[];
  past: Past[];
  actions: Action[];
  explanation: { changes: { path: string; from: string; to?: string; also?: string; would: string; group?: string }[] } | null;
  recordProblem: string | null;
  yaml: string;
}
export interface About {
  version: string;
  cluster: { server: string; namespace: string | null; context?: string } | null;
  user: string | null;
  readOnly: boolean;
  record: boolean;
  files: File[];
  /** The files could not be read again. */
  filesAreOld?: boolean;
  settings: Settings;
}
export interface File {
  name: string;
  yaml: string;
  run: Run | null;
  settings: Settings;
}

export class Refusal extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

// ---- the key ----

const slot = `coalmine-key ${location.pathname}`;
/** The page brings its key where a login may stand before it. */
const told = document.querySelector<HTMLMetaElement>('meta[name="coalmine-key"]')?.content ?? "";
export const keyIsTold = told !== "";
let key = "";

export const hasKey = () => key !== "";
export function setKey(value: string) {
  key = value.trim();
  sessionStorage.setItem(slot, key);
}

/** The key of the server's answer, of the address (and out of it at once), of this tab, or of another open one. */
export async function findKey() {
  const inAddress = /^#key=([^&]*)(?:&at=(.*))?/.exec(location.hash);
  if (inAddress) history.replaceState(null, "", `#${inAddress[2] ?? "/"}`);
  const known = told || inAddress?.[1] || sessionStorage.getItem(slot);
  const channel = new BroadcastChannel(slot);
  if (known) setKey(known);
  else
    await new Promise<void>((resolve) => {
      setTimeout(resolve, 150);
      channel.onmessage = ({ data }) => {
        if (typeof data !== "string" || !data) return;
        setKey(data);
        resolve();
      };
      channel.postMessage(null);
    });
  channel.onmessage = ({ data }) => {
    if (data === null && key) channel.postMessage(key);
  };
}

// ---- questions ----

/** Set by whoever shows it: the login before the page has ended. */
export const login: { ended: (why: string) => void } = { ended: () => {} };

async function ask(path: string, init: RequestInit = {}): Promise<Response> {
  // Who asks for JSON is told by a login proxy that a login has ended, and not given its page or sent to another.
  const headers: Record<string, string> = { Accept: "application/json", "Coalmine-Key": key };
  if (init.body) headers["Content-Type"] = "application/json";
  let answer: Response;
  try {
    answer = await fetch(`api/v1/${path}`, { ...init, headers, redirect: "manual" });
  } catch (error) {
    if (init.signal?.aborted) throw error;
    throw new Refusal(0, "Coalmine does not answer. Is it still running?");
  }
  if (answer.status === 401 || answer.type === "opaqueredirect") {
    const why = "your session has expired: reload the page";
    login.ended(why);
    throw new Refusal(401, why);
  }
  if (!answer.ok) {
    const said = (await answer.json().catch(() => null)) as { error?: string } | null;
    if (keyIsTold && said?.error === "nobody is logged in") login.ended(said.error);
    throw new Refusal(answer.status, said?.error ?? `answer ${answer.status}`);
  }
  return answer;
}

export async function get<T>(path: string, signal?: AbortSignal): Promise<T> {
  return (await ask(path, { signal })).json() as Promise<T>;
}
export async function post<T>(path: string, body: unknown, signal?: AbortSignal): Promise<T> {
  return (await ask(path, { method: "POST", body: JSON.stringify(body), signal })).json() as Promise<T>;
}
export const rolloutPath = (r: { namespace: string; name: string }) =>
  `rollouts/${encodeURIComponent(r.namespace)}/${encodeURIComponent(r.name)}`;

// ---- the stream ----

/** The server says something every 15 seconds: a connection that is silent for longer is dead, as after a sleep. */
const SILENCE_MS = 40_000;

/** Reads events until the connection ends; `tell` gets the name and the data of each. */
export async function listen(tell: (event: string, data: unknown) => void, end: AbortController) {
  let silence = setTimeout(() => end.abort(), SILENCE_MS);
  try {
    const reader = (await ask("events", { signal: end.signal })).body!.pipeThrough(new TextDecoderStream()).getReader();
    await read(reader, tell, () => {
      clearTimeout(silence);
      silence = setTimeout(() => end.abort(), SILENCE_MS);
    });
  } finally {
    clearTimeout(silence);
  }
}

async function read(
  reader: ReadableStreamDefaultReader<string>,
  tell: (event: string, data: unknown) => void,
  heard: () => void,
) {
  let rest = "";
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    heard();
    const blocks = (rest + value).split("\n\n");
    rest = blocks.pop()!;
    for (const block of blocks) {
      let event = "message";
      const data: string[] = [];
      for (const line of block.split("\n")) {
        if (line.startsWith("event:")) event = line.slice(6).trim();
        else if (line.startsWith("data:")) data.push(line.slice(5));
      }
      if (data.length > 0) tell(event, JSON.parse(data.join("\n")));
    }
  }
}
