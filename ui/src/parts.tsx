// Small pieces that several views share.
import type { ComponentChildren } from "preact";
import type { Row } from "./api";
import { useLive } from "./live";
import { isPromoted, percent, phaseMood, type Mood } from "./words";

const shapes = {
  good: "M3 8.5 6.5 12 13 4.5",
  bad: "M4 4l8 8M12 4l-8 8",
  busy: "M3 13V10h4V7h4V4h3",
  wait: "M8 2a6 6 0 1 0 .01 0M8 5.2V8.3l2 1.3",
  rest: "M4 8h8",
  warning: "M8 3v6M8 12.4v.1",
  pause: "M5.5 4v8M10.5 4v8",
};
/** A shape beside the word: colour alone carries no meaning. */
export const Icon = ({ shape }: { shape: keyof typeof shapes }) => (
  <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
    <path d={shapes[shape]} />
  </svg>
);

export function Phase({ row }: { row: Row }) {
  const paused = row.paused && !row.rollingBack;
  const fails = row.trouble > 0;
  return (
    <span class={`phase ${paused ? "wait" : fails ? "bad" : phaseMood(row.phase)}`}>
      <Icon shape={paused ? "pause" : fails ? "warning" : phaseMood(row.phase)} />
      {phaseWords(row)}
      {paused && ", paused"}
    </span>
  );
}
export const phaseWords = (row: Row) => (row.rollingBack ? "Rolling back" : row.phase || "New");

export const LATE_PROMOTION = "promotion was late";
const endings: Record<string, Mood> = { promoted: "good", "rolled back": "bad" };
/** How a release ended, in the words of the flight record. */
export const Ending = ({ words }: { words: string }) => (
  <span class={`phase ${endings[words] ?? "rest"}`}>
    <Icon shape={endings[words] ?? "rest"} />
    {words}
  </span>
);

/** What is shown may be old, or not all there is. */
export function Unheard() {
  const { problem, unheard, rows } = useLive();
  const words = problem
    ? sentence(problem) + (rows.size > 0 ? " What is shown may be old." : "")
    : unheard && `What blocks a release, and what has happened, is not known here: ${unheard}`;
  return words ? (
    <p class="problem" role="alert">
      {words}
    </p>
  ) : null;
}

export const Warning = () => (
  <>
    <Icon shape="warning" />
    <span class="unseen">Warning: </span>
  </>
);

/** A Canary that has had no release has none to share the traffic with. */
export const hasRelease = (phase: string) => !["", "Initializing", "Initialized", "Terminating"].includes(phase);
/** Who reaches the new version. Only a share of all traffic gets a bar. */
export function Share({ of }: { of: Row }) {
  if (of.matched || of.mirrored) return <span class="audience">{of.audience}</span>;
  return (
    <span class="share" title={of.audience}>
      <svg viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true">
        <rect class="primary" width="100" height="8" />
        <rect class={isPromoted(of.phase) ? "canary promoted" : "canary"} width={of.weight} height="8" />
      </svg>
      <span>{percent(of.weight)}</span>
    </span>
  );
}

export const Fact = ({ name, note, children }: { name: string; note?: ComponentChildren; children: ComponentChildren }) => (
  <div>
    <dt>{name}</dt>
    <dd>
      {children}
      {note && <small>{note}</small>}
    </dd>
  </div>
);

/** A text without a server's JSON or HTML, the rules of the API server, and whatever else makes it long. */
export function gist(text: string): string {
  const cut = text.replace(/: [{<].*/s, "").replace(/ \(e\.g\. .*/s, "");
  const refusal = /(\w+) "[^"]*" is invalid: \[?([^:]*): Invalid value: "[^"]*": ([^,\]]*)/.exec(cut);
  const short = refusal ? `${refusal[1]} is invalid: ${refusal[2]}: ${refusal[3]}` : cut;
  return short.length > 300 ? `${short.slice(0, 300)} …` : short;
}
/** The gist of a text, and all of it on a click. */
export const Gist = ({ text, children }: { text: string; children?: ComponentChildren }) =>
  gist(text) === text ? (
    <>
      {children}
      <bdi>{text}</bdi>
    </>
  ) : (
    <details class="whole">
      <summary>
        {children}
        <bdi>{gist(text)}</bdi>
      </summary>
      <p>
        <bdi>{text}</bdi>
      </p>
    </details>
  );

/** Words of the server begin small, some of them with a name or a command, and end without a full stop. */
export const sentence = (text: string) =>
  (/^(?!coalmine |kubectl )[a-z]+[ ,:]/.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text) +
  (/[.!?…]$/.test(text) ? "" : ".");
