// A release over time: its share of the traffic, and each metric against its bounds.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { bounds, number, percent, unitOf } from "./words";

export interface Point {
  at: number;
  /** null = not known until the next point. */
  weight: number | null;
  /** From here on, the new version is the promoted one. */
  promoted?: boolean;
}
type Known = Point & { weight: number };
export interface Series {
  metric: string;
  min?: number | null;
  max?: number | null;
  relative?: boolean;
  /** Without `good` nobody has judged the value. */
  points: { at: number; value: number | null; good?: boolean }[];
  /** The old version's values. */
  old?: { at: number; value: number }[];
}
interface Props {
  label: string;
  /** An A/B test: the weights are shares of the requests that match. */
  matched?: boolean;
  from: number;
  to: number;
  /** What has happened; each weight holds until the next. */
  weights: Point[];
  /** What comes if all is well. */
  foreseen?: Point[];
  now?: number;
  metrics?: Series[];
  time: (at: number) => string;
}

const LEFT = 56;
const TRAFFIC = 130;
const METRIC = 84;
const HEAD = 30;

const steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 43200, 86400].map((s) => s * 1000);
function ticks(from: number, to: number, count: number) {
  const step = steps.find((s) => (to - from) / s <= count) ?? Math.ceil((to - from) / count / 86_400_000) * 86_400_000;
  const all = [];
  for (let at = Math.ceil(from / step) * step; at <= to; at += step) all.push(at);
  return all;
}

function stairs(points: Known[], until: number, x: (at: number) => number, y: (weight: number) => number) {
  let path = "";
  points.forEach((p, i) => {
    path += `${i ? "V" : `M${x(p.at)} `}${y(p.weight)}H${x(points[i + 1]?.at ?? until)}`;
  });
  return path;
}

/** Neighbours that are known, each with the time until which they tell the weight. */
function runsOf(points: Point[], until: number) {
  const runs: { points: Known[]; until: number }[] = [];
  points.forEach((p, i) => {
    if (p.weight === null) return;
    if (i === 0 || points[i - 1].weight === null) runs.push({ points: [], until });
    runs.at(-1)!.points.push(p as Known);
    runs.at(-1)!.until = points.slice(i).find(({ weight }) => weight === null)?.at ?? until;
  });
  return runs;
}

/** It covers the line around it, too. */
function Promoted({ left, right, top, coming }: { left: number; right: number; top: number; coming: boolean }) {
  const box = { x: left - 1, y: top - 1, width: Math.max(0, right - left + 1), height: TRAFFIC + 1 };
  return (
    <>
      <rect class="primary" {...box} />
      <rect class={coming ? "promoted coming" : "promoted"} {...box} />
      {box.width > 70 && (
        <text class={coming ? "promoted coming" : "promoted"} x={left + 6} y={top + 16}>
          {coming ? "promotion" : "promoted"}
        </text>
      )}
    </>
  );
}

function Traffic({ p, x, width, top }: { p: Props; x: (at: number) => number; width: number; top: number }) {
  const y = (weight: number) => top + TRAFFIC * (1 - weight / 100);
  const known = p.foreseen?.length ? Math.max(p.from, p.now ?? p.to) : p.to;
  const runs = runsOf(p.weights, known).map((run) => ({ from: run.points[0].at, line: stairs(run.points, run.until, x, y) }));
  const promotedAt = [...p.weights, ...(p.foreseen ?? [])].find(({ promoted }) => promoted)?.at;
  const last = p.weights.findLast(({ weight }) => weight !== null)?.weight ?? 0;
  const coming = p.foreseen?.length ? stairs([{ at: known, weight: last }, ...(p.foreseen as Known[])], p.to, x, y) : "";
  const area = (path: string, from: number) => path && `${path}V${y(0)}H${x(from)}Z`;
  // A weight is named where it begins, if there is room for it.
  const points = [...p.weights, ...(p.foreseen ?? [])];
  const named = points
    .filter(({ weight }, i) => weight !== points[i - 1]?.weight)
    .filter(({ at, weight }, i, all) => weight !== null && weight > 0 && weight < 95 && x(all[i + 1]?.at ?? p.to) - x(at) > 20);
  return (
    <g>
      <text class="name" x={0} y={HEAD - 12}>
        {p.matched ? "Matching requests that the new version gets" : "Traffic of the new version"}
      </text>
      <rect class="primary" x={LEFT} y={top} width={width - LEFT} height={TRAFFIC} />
      {runs.map(({ line, from }) => (
        <path class="canary-area" d={area(line, from)} />
      ))}
      <pattern id="unknown" width={8} height={8} patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
        <rect class="panel" width={8} height={8} />
        <line class="unknown" y2={8} />
      </pattern>
      {p.weights.map(({ at, weight }, i) => {
        const to = x(p.weights[i + 1]?.at ?? known);
        return (
          weight === null && <rect fill="url(#unknown)" x={x(at)} y={top} width={Math.max(0, to - x(at))} height={TRAFFIC} />
        );
      })}
      <path class="canary-area coming" d={area(coming, known)} />
      {[0, 50, 100].map((weight) => (
        <>
          <line class="grid" x1={LEFT} x2={width} y1={y(weight)} y2={y(weight)} />
          <text class="tick" x={LEFT - 8} y={y(weight) + 4} text-anchor="end">
            {percent(weight)}
          </text>
        </>
      ))}
      <path class="canary-line" d={runs.map(({ line }) => line).join("")} />
      <path class="canary-line coming" d={coming} />
      {promotedAt !== undefined && (
        <Promoted left={x(promotedAt)} right={width} top={top} coming={!p.weights.some(({ promoted }) => promoted)} />
      )}
      {named.map(({ at, weight }) => (
        <text class="weight" x={x(at) + 3} y={y(weight!) - 5}>
          {weight}
        </text>
      ))}
    </g>
  );
}

const LABEL_WIDTH = 48;

/** The points that get their value written: the newest, and going back from it each other value that has room. */
function labelled<P extends { at: number; value: number }>(points: P[], x: (at: number) => number) {
  const named: P[] = [];
  for (const p of points.toReversed()) {
    const later = named.at(-1);
    if (!later || (x(later.at) - x(p.at) >= LABEL_WIDTH && number(later.value) !== number(p.value))) named.push(p);
  }
  return named;
}

function Metric({ s, x, width, top }: { s: Series; x: (at: number) => number; width: number; top: number }) {
  const old = s.old ?? [];
  const values = [...[...s.points, ...old].map((p) => p.value), s.min, s.max].filter((v): v is number => v != null);
  let low = Math.min(...values);
  let high = Math.max(...values);
  const room = (high - low || Math.abs(high) || 1) * 0.18;
  low = low >= 0 && low - room < 0 ? 0 : low - room;
  high = unitOf(s.metric).endsWith("%") ? Math.min(100, high + room) : high + room;
  if (high <= low) high = low + 1;
  const height = METRIC - HEAD;
  const y = (value: number) => top + height * (1 - (value - low) / (high - low));
  const drawn = s.points.filter((p): p is { at: number; value: number; good?: boolean } => p.value != null);
  const line = (points: { at: number; value: number }[]) =>
    points.map((p, i) => `${i ? "L" : "M"}${x(p.at)} ${y(p.value)}`).join("");
  const tip = (value: number) => <title>{number(value) + unitOf(s.metric)}</title>;
  return (
    <g>
      <rect class="panel" x={LEFT} y={top} width={width - LEFT} height={height} />
      {s.min != null && (
        <rect class="beyond" x={LEFT} y={y(s.min)} width={width - LEFT} height={Math.max(0, top + height - y(s.min))} />
      )}
      {s.max != null && <rect class="beyond" x={LEFT} y={top} width={width - LEFT} height={Math.max(0, y(s.max) - top)} />}
      {[s.min, s.max].map(
        (bound) =>
          bound != null && (
            <>
              <line class="bound" x1={LEFT} x2={width} y1={y(bound)} y2={y(bound)} />
              <text class="tick" x={LEFT - 8} y={y(bound) + 4} text-anchor="end">
                {number(bound)}
              </text>
            </>
          ),
      )}
      {old.length > 0 && <path class="values old" d={line(old)} />}
      {old.map((p) => (
        <rect class="old" x={x(p.at) - 3} y={y(p.value) - 3} width={6} height={6}>
          {tip(p.value)}
        </rect>
      ))}
      <path class="values" d={line(drawn)} />
      {drawn.map((p) =>
        p.good !== false ? (
          <circle class={p.good ? "good" : "value"} cx={x(p.at)} cy={y(p.value)} r={3.5}>
            {tip(p.value)}
          </circle>
        ) : (
          <path class="bad" d={`M${x(p.at)} ${y(p.value) - 5}l5 5-5 5-5-5z`}>
            {tip(p.value)}
          </path>
        ),
      )}
      {labelled(drawn, x).map((p) => (
        <text
          class={p.good === false ? "point bad" : "point"}
          x={Math.max(x(p.at), LEFT + LABEL_WIDTH)}
          y={y(p.value) + (y(p.value) < top + height / 2 ? 17 : -9)}
          text-anchor="end"
        >
          {number(p.value)}
        </text>
      ))}
    </g>
  );
}

export function Chart(p: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const look = () => setWidth(Math.floor(frame.current!.clientWidth));
    look();
    const observer = new ResizeObserver(look);
    observer.observe(frame.current!);
    return () => observer.disconnect();
  }, []);
  const metrics = p.metrics ?? [];
  // "now" stands in a line of its own, below the heading.
  const top = HEAD + (p.now === undefined ? 0 : 16);
  const topOf = (metric: number) => top + TRAFFIC + 8 + metric * (METRIC + 8) + HEAD;
  const bottom = top + TRAFFIC + metrics.length * (METRIC + 8) + 4;
  const x = (at: number) => Math.round((LEFT + ((at - p.from) / (p.to - p.from || 1)) * (width - LEFT)) * 10) / 10;
  const marks = ticks(p.from, p.to, Math.max(2, Math.floor((width - LEFT) / 84))).filter((at) => x(at) < width - 28);
  return (
    <div ref={frame} class="chart">
      {width > 0 && (
        <svg width={width} height={bottom + 24} role="img" aria-label={p.label}>
          <Traffic p={p} x={x} width={width} top={top} />
          {metrics.map((s, i) => (
            <Metric s={s} x={x} width={width} top={topOf(i)} />
          ))}
          {marks.map((at) => (
            <text class="tick" x={x(at)} y={bottom + 18} text-anchor="middle">
              {p.time(at)}
            </text>
          ))}
          {p.now !== undefined && p.now >= p.from && p.now < p.to && (
            <>
              <line class="now" x1={x(p.now)} x2={x(p.now)} y1={top - 4} y2={bottom} />
              <text class="now" x={x(p.now)} y={top - 7} text-anchor="middle">
                now
              </text>
            </>
          )}
          {/* last, so that the line of "now" passes behind them */}
          {metrics.map((s, i) => (
            <text class="name" x={0} y={topOf(i) - 12}>
              {s.metric}
              <tspan class="bound" dx={10}>
                {bounds(s)}
              </tspan>
              {s.old?.length ? (
                <tspan class="old" dx={10}>
                  □ old version
                </tspan>
              ) : null}
            </text>
          ))}
        </svg>
      )}
    </div>
  );
}
