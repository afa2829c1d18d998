// Times, shares and phases as people say them.

/**
 * As a manifest and the command line spell it (engine/duration.h), to the second: 9m, 1m30s, 2h5m.
 */
export function exactDuration(ms: number): string {
  const s = Math.round(Math.abs(ms) / 1000);
  const part = (count: number, unit: string) => (count >= 1 ? `${Math.floor(count)}${unit}` : "");
  return part(s / 3600, "h") + part((s % 3600) / 60, "m") + part(s % 60, "s") || "0s";
}
/** For a time that keeps running: the longer it is, the less exact. A result gets exactDuration(). */
export function duration(ms: number): string {
  const s = Math.round(Math.abs(ms) / 1000);
  if (s >= 172_800) return `${Math.floor(s / 86_400)}d${s % 86_400 >= 3600 ? `${Math.floor((s % 86_400) / 3600)}h` : ""}`;
  const unit = s < 600 ? 1 : s < 86_400 ? 60 : 3600;
  return exactDuration(Math.floor(s / unit) * unit * 1000);
}
/** A step may ask its webhooks and metrics for a while. */
export const isLate = (at: string, now: number) => now - Date.parse(at) > 30_000;
export function until(at: string, now: number): string {
  const ms = Date.parse(at) - now;
  return ms >= 1000 ? `in ${duration(ms)}` : isLate(at, now) ? `due ${duration(ms)} ago` : "now";
}
/** When it is through at the earliest: no sooner than the step that is due lets it. */
export function earliest(row: { next: { at: string } | null; promotionAt: string }, now: number): string {
  const late = row.next ? Math.max(0, now - Date.parse(row.next.at)) : 0;
  return new Date(Date.parse(row.promotionAt) + late).toISOString();
}
/** Names with numbers in the order of these. */
export const byNumbers = new Intl.Collator("en", { numeric: true }).compare;
export const ago = (at: string, now: number) => {
  const ms = now - Date.parse(at);
  return ms < 1000 ? "now" : `${duration(ms)} ago`;
};

const clockFormat = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const dayFormat = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" });
export const clock = (at: string | number) => clockFormat.format(new Date(at));
export const day = (at: string) => dayFormat.format(new Date(at));
const weekdayFormat = new Intl.DateTimeFormat("en-GB", { weekday: "short", hour: "2-digit", minute: "2-digit" });
const WEEK_MS = 6.5 * 86_400_000;
/** The time of day, with its day unless that is today. */
export function when(at: string | number, now: number): string {
  const time = new Date(at);
  if (time.toDateString() === new Date(now).toDateString()) return clock(at);
  return (Math.abs(time.getTime() - now) < WEEK_MS ? weekdayFormat : dayFormat).format(time);
}

export const number = (value: number) => String(Math.round(value * 100) / 100);
export const percent = (value: number) => `${number(value)}%`;
/** Two digits that count, of what is rare as of what is nearly always. */
export const share = (p: number) =>
  percent(p > 0.9 ? 100 - Number(((1 - p) * 100).toPrecision(2)) : Number((p * 100).toPrecision(2)));

export type Mood = "good" | "bad" | "busy" | "wait" | "rest";
const moods: Record<string, Mood> = {
  Initializing: "busy",
  Waiting: "wait",
  Progressing: "busy",
  WaitingPromotion: "wait",
  Promoting: "busy",
  Finalising: "busy",
  Succeeded: "good",
  Failed: "bad",
};
export const phaseMood = (phase: string): Mood => moods[phase] ?? "rest";
export const isUnderWay = (phase: string) => ["busy", "wait"].includes(phaseMood(phase));

/** A step after which the primary has the new version. */
export const isPromoted = (phase: string) => phase === "Finalising" || phase === "Succeeded";
export const afterwards = (phase: string, what: string) =>
  isPromoted(phase) ? what.replace("all traffic to the primary", "all traffic to the primary, which has the new version") : what;

/** A tick that ends in phase Failed. */
export const isRollback = (step: { phase: string }) => step.phase === "Failed";
/** "25%", or the words for an audience that is no share of the traffic. */
export const shareOf = (row: { weight: number; audience: string; matched: boolean; mirrored?: boolean }) =>
  row.matched || row.mirrored ? row.audience : percent(row.weight);

const resting: Record<string, string> = {
  Initializing: "Is being set up",
  Initialized: "Ready for a release",
  Succeeded: "Its last release was promoted",
  Terminating: "Is being deleted",
};
/** For a rollout that has neither a holder nor a next step. */
export function atRest(row: { phase: string; cancelled?: boolean; byPerson?: boolean; fewRequests?: boolean }): string {
  const { phase, cancelled, byPerson, fewRequests } = row;
  if (cancelled && phase === "Succeeded") return "Its last release was cancelled, because the target was reverted";
  if (byPerson && phase === "Succeeded") return "Its last release was promoted by a person";
  if (fewRequests && phase === "Succeeded") return "Its last release was promoted on few requests";
  return resting[phase] ?? "What comes next is not known";
}

/** Without registries and long digests, so that the tags fit into a row. */
export const shortChange = (change: string) =>
  change.replace(/[^\s,]+\/(?=[^\s/,]+[:@])/g, "").replace(/(@sha256:[0-9a-f]{7})[0-9a-f]+/g, "$1");

/**
 * Split a change before its first new version, which loses the image's name if that is the old
 * one's.
 */
export function splitChange(change: string): [string, string] {
  const short = shortChange(change).replace(/(^|\s)([^\s:@]+)([:@]\S+ → )\2[:@]/g, "$1$2$3");
  const at = short.indexOf(" → ");
  return at < 0 ? [short, ""] : [short.slice(0, at), short.slice(at)];
}

const nameList = new Intl.ListFormat("en-GB");
export const openGates = (names: string[]) =>
  `${names.length > 1 ? "Gates" : "Gate"} ${nameList.format(names)} ${names.length > 1 ? "are" : "is"} open for every release.`;

const metricUnits: Record<string, string> = {
  "request-success-rate": "%",
  "request-duration": "\u00a0ms",
  "request-mean-duration": "\u00a0ms",
  "request-4xx-rate": "%",
};
export const unitOf = (metric: string) => metricUnits[metric] ?? "";
export function bounds(c: { metric: string; min?: number | null; max?: number | null; relative?: boolean }): string {
  const unit = unitOf(c.metric);
  const parts = [];
  if (c.relative) return "at most twice the primary's mean";
  if (c.min != null) parts.push(`at least ${number(c.min)}${unit}`);
  if (c.max != null) parts.push(`at most ${number(c.max)}${unit}`);
  return parts.join(", ");
}
