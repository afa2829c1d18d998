// The sliders: what the new version is like.
import type { Played } from "./state";
import { number, share } from "./words";

interface Slider {
  id: "requests" | "errors" | "latencyMs";
  name: string;
  values: number[];
  say: (value: number) => string;
}
const sliders: Slider[] = [
  {
    id: "requests",
    name: "Traffic",
    values: [0.1, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000],
    say: (v) => `${number(v)} req/s`,
  },
  {
    id: "errors",
    name: "Error rate",
    values: [0, 0.001, 0.002, 0.005, 0.01, 0.015, 0.02, 0.03, 0.05, 0.1, 0.2, 0.5, 1],
    say: share,
  },
  {
    id: "latencyMs",
    name: "Latency (p99)",
    values: [25, 50, 100, 150, 200, 250, 300, 400, 500, 600, 800, 1000, 2000, 5000],
    say: (v) => `${number(v)}\u00a0ms`,
  },
];

interface Props {
  played: Played;
  /** What the server has played, for the sliders that nobody has moved. */
  answered: Pick<Played, "requests" | "latencyMs"> | null;
  change: (part: Partial<Played>) => void;
}
export function Release({ played, answered, change }: Props) {
  const shown = {
    requests: played.requests ?? answered?.requests,
    errors: played.errors,
    latencyMs: played.latencyMs ?? answered?.latencyMs,
  };
  return (
    <fieldset class="release">
      <legend>The release</legend>
      {sliders.map(({ id, name, values, say }) => {
        const value = shown[id];
        const said = value == null ? "…" : say(value);
        const off = (v: number) => Math.abs(v - (value ?? 0));
        const nearest = values.reduce((best, v, i) => (off(v) < off(values[best]) ? i : best), 0);
        return (
          <label key={id}>
            <span>{name}</span>
            <b>{said}</b>
            <input
              type="range"
              min={0}
              max={values.length - 1}
              value={nearest}
              aria-valuetext={said}
              onInput={(event) => change({ [id]: values[event.currentTarget.valueAsNumber] })}
            />
          </label>
        );
      })}
    </fieldset>
  );
}
