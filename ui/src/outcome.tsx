// What the server says of a release that is played: the verdict, its course, the chances, the ladder.
import { Chart, type Point, type Series } from "./chart";
import type { Finding } from "./editor";
import { Fact, Icon, sentence, Warning } from "./parts";
import { afterwards, exactDuration, isPromoted, number, percent, share } from "./words";

interface RunRow {
  atMs: number;
  kind: string;
  canary?: number;
  /** By pods, what that weight stands for. */
  canaryShare?: number;
  metric?: string;
  verdict?: string;
  value?: number | null;
  /** A mean without a bound, whose `max` follows from the primary. */
  relative?: boolean;
  /** The check has passed without data, so it has no value. */
  assumed?: boolean;
  min?: number;
  max?: number;
  type?: string;
  message?: string;
  what?: string;
}
export interface Run {
  endMs: number;
  canaries: { name: string; phase: string; settledMs: number | null; failedCheckCount: number }[];
  rows: RunRow[];
  notKnown?: string;
  warnings?: string[];
  notes?: string[];
}
interface Chance {
  errors: number;
  latencyMs: number;
  p: number;
  low: number;
  high: number;
  medianSeconds: number | null;
}
interface Odds {
  runs: number;
  promoted: number;
  rolledBack: number;
}
/** What the Deployment's pods add to a healthy release. Only `run` includes that time. */
interface Pods {
  count: number;
  addedMs: number;
}
export interface Answer {
  findings: Finding[];
  /** The file as which the text was checked, together with the other files; absent if it was checked alone. */
  checkedAs?: string;
  /** If the text has several Canaries: all of them, and the simulated one, as `NAMESPACE/NAME`. */
  canaries?: string[];
  canary?: string;
  summary: { documents: number; errors: number; warnings: number; infos: number };
  explain?: {
    promoted: boolean;
    tookMs: number;
    ticks: { atMs: number; canaryWeight: number; canaryShare?: number; mirror: boolean; phase: string; what: string }[];
  } | null;
  run?: Run | null;
  scenario?: string | null;
  patch?: string | null;
  /** The other objects that were edited. */
  notInPatch?: string[];
  chances?: { runs: number; falseRollback: Chance; missedFault: Chance } | null;
  odds?: Odds;
  pods?: Pods;
  requests?: number;
  latencyMs?: number;
  healthyService?: string;
  flaws?: string[];
  notModelled?: { what: string; why: string }[];
  why?: string | null;
}

const shareOf = (row: RunRow) => row.canaryShare ?? row.canary ?? 0;

/** What was said before the rollback, or with it. */
function whyBack(run: Run): string {
  const events = run.rows.filter((row) => row.kind === "event");
  const back = events.findIndex((row) => row.message?.startsWith("Rolling back "));
  const before = events[back - 1];
  return (before?.type === "Warning" ? before.message : events[back]?.message) ?? "";
}

const forPods = ({ count, addedMs }: Pods) => `about ${exactDuration(addedMs)} for its ${count === 1 ? "pod" : `${count} pods`}`;

const endings: Partial<Record<string, string>> = { Succeeded: "is promoted", Failed: "is rolled back" };

export function Verdict({ run, why, odds, pods }: Pick<Answer, "run" | "why" | "odds" | "pods">) {
  const end = run?.canaries[0];
  if (!run || !end) return <p class="verdict">{why ? sentence(why) : "Nothing to simulate."}</p>;
  const after = end.settledMs == null ? "" : ` ${exactDuration(end.settledMs)} after the start`;
  const most = Math.max(0, ...run.rows.map((row) => (row.kind === "routes" ? shareOf(row) : 0)));
  if (run.notKnown)
    return (
      <p class="verdict">
        <Icon shape="wait" /> Not known: {run.notKnown}
        {run.warnings?.map((warning) => (
          <small>{warning}</small>
        ))}
        <small>
          In this simulation, the release {endings[end.phase] ? endings[end.phase] + after : "does not end"}.{" "}
          {odds && `By chance, ${share(odds.promoted / odds.runs)} of such releases are promoted.`}
        </small>
      </p>
    );
  if (odds)
    return (
      <p class="verdict">
        <Icon shape="wait" /> Chance decides: {share(odds.promoted / odds.runs)} of such releases are promoted
        <small>
          The release below has average requests, and is {end.phase === "Succeeded" ? "promoted" : "rolled back"}
          {after}. {end.phase === "Failed" && sentence(whyBack(run))}
        </small>
      </p>
    );
  return end.phase === "Succeeded" ? (
    <p class="verdict good">
      <Icon shape="good" /> Promoted{after}
      {pods && end.settledMs != null && end.settledMs > pods.addedMs && (
        <small>
          That is {exactDuration(end.settledMs - pods.addedMs)}, and {forPods(pods)}.
        </small>
      )}
    </p>
  ) : end.phase === "Failed" ? (
    <p class="verdict bad">
      <Icon shape="bad" /> Rolled back{after}; max traffic {percent(most)}
      <small>{sentence(whyBack(run))}</small>
    </p>
  ) : (
    <p class="verdict">
      <Icon shape="wait" /> {end.phase} after {exactDuration(run.endMs)}: it does not end by itself
    </p>
  );
}

/** What the terminal says below a scenario's verdict. A verdict that is not known has the warnings itself. */
export function Remarks({ run }: { run: Run }) {
  return (
    <>
      {!run.notKnown && run.warnings?.map((warning) => <p>{warning}</p>)}
      {run.notes?.map((note) => (
        <p class="soft">{note}</p>
      ))}
    </>
  );
}

export function Chances({ chances, pods }: { chances: NonNullable<Answer["chances"]>; pods?: Pods }) {
  const one = (name: string, c: Chance, otherwise: (tookMs: number) => string) => (
    <Fact
      name={name}
      note={
        <>
          With {share(c.errors)} errors and {number(c.latencyMs)}&nbsp;ms latency ({percent(95)} CI: {share(c.low)} to{" "}
          {share(c.high)}).
          {c.medianSeconds != null && ` The others are ${otherwise(c.medianSeconds * 1000)}.`}
        </>
      }
    >
      {share(c.p)}
    </Fact>
  );
  return (
    <dl class="facts chances">
      {one(
        "False rollbacks",
        chances.falseRollback,
        (ms) => `promoted ${exactDuration(ms + (pods?.addedMs ?? 0))} after the start`,
      )}
      {one(
        "Bad releases missed",
        chances.missedFault,
        (ms) => `rolled back ${exactDuration(ms)} after the start${pods ? ", plus the wait for their pods" : ""}`,
      )}
    </dl>
  );
}

export function Course({ run }: { run: Run }) {
  const weights: Point[] = [{ at: 0, weight: 0 }];
  const back = run.rows.findLast((row) => row.kind === "routes" && row.canary === 0)?.atMs;
  const promoted = isPromoted(run.canaries[0]?.phase);
  const metrics = new Map<string, Series>();
  for (const row of run.rows) {
    if (row.kind === "routes")
      weights.push(
        promoted && row.atMs === back ? { at: row.atMs, weight: 100, promoted } : { at: row.atMs, weight: shareOf(row) },
      );
    if (row.kind !== "check" || !row.metric || row.assumed) continue;
    // The limit of a relative metric changes with each check, so the chart has no line for it.
    const limits = row.relative ? { relative: true } : { min: row.min, max: row.max };
    const series: Series = metrics.get(row.metric) ?? { metric: row.metric, ...limits, points: [] };
    series.points.push({ at: row.atMs, value: row.value ?? null, good: row.verdict === "pass" });
    metrics.set(row.metric, series);
  }
  return (
    <Chart
      label="The release over time; the list below says the same."
      from={0}
      to={run.endMs}
      weights={weights}
      metrics={[...metrics.values()]}
      time={exactDuration}
    />
  );
}

export function Ladder({ explain, pods }: { explain: NonNullable<Answer["explain"]>; pods?: Pods }) {
  return (
    <details open>
      <summary>
        <h2>Steps of a healthy release</h2>
      </summary>
      {pods && <p class="soft">These times leave out the start of the pods.</p>}
      <ol class="course">
        {explain.ticks.map((tick) => (
          <li>
            <time>{exactDuration(tick.atMs)}</time>
            <b>{percent(isPromoted(tick.phase) ? 100 : (tick.canaryShare ?? tick.canaryWeight))}</b>
            <span>
              {afterwards(tick.phase, tick.what)}
              {tick.mirror && ", its traffic is a copy"}
            </span>
          </li>
        ))}
      </ol>
    </details>
  );
}

export function Happened({ run }: { run: Run }) {
  return (
    <details>
      <summary>
        <h2>Events</h2>
      </summary>
      <ol class="course">
        {run.rows
          .filter((row) => row.kind === "event")
          .map((row) => (
            <li class={row.type === "Warning" ? "warning" : ""}>
              <time>{exactDuration(row.atMs)}</time>
              <b />
              <span>
                {row.type === "Warning" && <Warning />}
                {row.message}
              </span>
            </li>
          ))}
      </ol>
    </details>
  );
}
