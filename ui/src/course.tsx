// The newest release as a picture, with the steps that come. What nobody has told is left out, and the picture says so.
import type { Happening, Rollout } from "./api";
import { Chart, type Point, type Series } from "./chart";
import { clock, isPromoted, when } from "./words";

/** What stands before the text of the newest of Events that are kept as one, with one value for all of them. */
const combined = "(combined from similar events): ";
export const isCombined = (h: Happening) => h.message.startsWith(combined);
export const isStart = ({ event }: Happening) => event === "NEWREV" || event === "RESTART" || event === "TURN_BACK";
export const plain = (message: string) => message.replace(combined, "");

const HALF_A_DAY_MS = 43_200_000;

interface Known {
  weights: Point[];
  metrics: Series[];
}

/** From the Canary's status, which has all steps. */
function fromStatus(r: Rollout): Known {
  const course = r.course!;
  return {
    weights: course.map((m) => ({ at: Date.parse(m.at), weight: m.weight })),
    metrics: r.checks.map((c) => ({
      ...c,
      points: course.flatMap((m) => {
        const value = m.values[c.metric];
        return value === undefined ? [] : [{ at: Date.parse(m.at), value, good: !m.failed.includes(c.metric) }];
      }),
      old: course.flatMap((m) => {
        const value = m.primary?.[c.metric];
        return value === undefined ? [] : [{ at: Date.parse(m.at), value }];
      }),
    })),
  };
}

/** When what an Event says was so first, in a release that began at `since`: releases before it may have said the same. */
function begin(h: Happening, since: number) {
  const first = Date.parse(h.first);
  return isCombined(h) || first < since ? Date.parse(h.at) : first;
}

/** From Events. The API server does not get all of them: between two that are far apart the weight is not known, unless it stayed. */
function fromEvents(r: Rollout): Known {
  const began = r.timeline.findLastIndex(isStart);
  const happened = r.timeline.slice(Math.max(0, began));
  const since = began >= 0 ? Date.parse(happened[0].at) : 0;
  const far = 2.5 * (r.intervalMs ?? 60_000);
  const weights: Point[] = [];
  let heard = 0; // until then all is known
  const goOn = (from: number, to: number, weight: number) => {
    const last = weights.at(-1)?.weight;
    if (last != null && last !== weight && from - heard > far) weights.push({ at: heard, weight: null });
    if (last !== weight || weights.length === 0) weights.push({ at: from, weight });
    heard = Math.max(heard, to);
  };
  happened.forEach((h, i) => {
    const weight = h.weight ?? weights.at(-1)?.weight ?? (i === 0 && began >= 0 ? 0 : null);
    if (weight != null) goOn(begin(h, since), Date.parse(h.at), weight);
  });
  if (weights.length > 0) goOn(Math.max(heard, Date.parse(r.since ?? r.now)), heard, r.weight);
  return {
    weights,
    metrics: r.checks.map((c) => ({
      ...c,
      points: happened.flatMap((h) => {
        // A release that waits for its start has no such Event yet.
        const value = r.phase === "Waiting" ? undefined : h.values?.[c.metric];
        if (value === undefined) return [];
        const good = h.metric !== c.metric;
        const last = { at: Date.parse(h.at), value, good };
        // What failed in the same way several times is one Event.
        return good || h.count === 1 ? [last] : [{ ...last, at: begin(h, since) }, last];
      }),
    })),
  };
}

/** After the promotion the primary has the new version: what goes back to it stays with the release. */
function promote(r: Rollout, weights: Point[]) {
  for (let i = weights.length - 1; i > 0 && !weights[i].weight; i--)
    if (weights[i].weight === 0) weights[i] = { at: weights[i].at, weight: 100, promoted: true };
  if (!weights.some(({ promoted }) => promoted)) weights.push({ at: Date.parse(r.since ?? r.now), weight: 100, promoted: true });
}

/** The status is written when the tick of a rollback ends, which can be some seconds after its Events. */
function dateRollback(r: Rollout, weights: Point[]) {
  const [before, last] = weights.slice(-2);
  const at = Date.parse(r.timeline.findLast(({ weight }) => weight === 0)?.at ?? "");
  if (last?.weight === 0 && before.weight && before.at <= at && at < last.at) last.at = at;
}

export function Course({ r, now }: { r: Rollout; now: number }) {
  const { weights, metrics } = r.course ? fromStatus(r) : fromEvents(r);
  if (weights.length === 0 || r.phase === "Initialized" || r.phase === "Initializing") return null;
  if (r.phase === "Waiting" && r.steps.length === 0) return null; // nothing has happened, and nothing is foreseen
  if (r.cancelled) weights.push({ at: Date.parse(r.since ?? r.now), weight: r.weight });
  else if (r.rollingBack) weights.push({ at: Date.parse(r.now), weight: r.weight });
  else if (isPromoted(r.phase)) promote(r, weights);
  else if (r.phase === "Failed") dateRollback(r, weights);
  const foreseen = r.steps.map((s) => ({ at: Math.max(Date.parse(s.at), now), weight: s.weight, promoted: isPromoted(s.phase) }));
  const end = Math.max(weights.at(-1)!.at, ...metrics.flatMap((m) => m.points.map(({ at }) => at)));
  // A wait of days for a window would leave no room for the steps.
  const opens = r.holder?.kind === "window" && r.weight === 0 && foreseen.length > 0 && foreseen[0].at - (r.intervalMs ?? 60_000);
  const later = opens && opens > now ? opens : undefined;
  const from = later ?? weights[0].at;
  const to = (foreseen.length ? Math.max(foreseen.at(-1)!.at, now) : end) + (r.intervalMs ?? 60_000) / 2;
  const gaps = weights.some(({ weight }) => weight === null);
  return (
    <>
      <Chart
        label={`The new version gets ${r.audience}.${gaps ? " Some of the steps before are not known." : ""}`}
        matched={r.matched}
        from={from}
        to={to}
        now={foreseen.length ? now : undefined}
        weights={later ? [] : weights}
        foreseen={foreseen}
        metrics={later ? [] : metrics.filter((m) => m.points.length > 0)}
        time={to - from < HALF_A_DAY_MS ? clock : (at) => when(at, now)}
      />
      {gaps && <p class="soft">Where the picture is hatched, the cluster has not kept the steps.</p>}
    </>
  );
}
