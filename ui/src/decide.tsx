// The past releases of a rollout, decided again with the spec in the editor (`coalmine replay --spec`).
import { useEffect, useState } from "preact/hooks";
import { post } from "./api";
import { Ending, LATE_PROMOTION, sentence } from "./parts";
import { clock, day, exactDuration } from "./words";

interface End {
  at: string;
  late?: boolean;
}
interface Decided {
  releases: {
    id: string;
    was: string;
    would: string;
    undecided: string | null;
    notComparable?: string;
    group?: string;
    recorded: End;
    changed: End;
  }[];
}

/** How the time of the changed ending differs from the recorded one. */
function shiftOf(recorded: End, changed: End): string {
  const ms = Date.parse(changed.at) - Date.parse(recorded.at);
  return ms === 0 ? "" : `, ${exactDuration(ms)} ${ms < 0 ? "earlier" : "later"}`;
}

export function Decide({ rollout, yaml, canary }: { rollout: string; yaml: string; canary?: string }) {
  const [decided, setDecided] = useState<Decided | null>(null);
  const [problem, setProblem] = useState("");
  const [namespace, name] = rollout.split("/");
  // What was decided is true of the spec that it was decided with: another one is asked for when somebody stops typing.
  useEffect(() => {
    const end = new AbortController();
    setDecided(null);
    setProblem("");
    const timer = setTimeout(
      () =>
        post<Decided>("decide", { namespace, name, yaml, canary }, end.signal).then(setDecided, (error: Error) => {
          if (!end.signal.aborted) setProblem(error.message);
        }),
      400,
    );
    return () => {
      clearTimeout(timer);
      end.abort();
    };
  }, [yaml, canary]);
  return (
    <section aria-live="polite">
      <h2>Its past releases with this spec</h2>
      {problem && <p class="problem">{sentence(problem)}</p>}
      {!decided ? (
        !problem && <p class="soft">Deciding them again …</p>
      ) : decided.releases.length === 0 ? (
        <p class="soft">The flight record has none.</p>
      ) : (
        <table class="plain cards">
          <thead>
            <tr>
              <th scope="col">ended</th>
              <th scope="col">was</th>
              <th scope="col">would have been</th>
            </tr>
          </thead>
          <tbody>
            {decided.releases.map((r) => (
              <tr key={r.id}>
                <th scope="row">{day(r.recorded.at)}</th>
                <td data-label="was">
                  <Ending words={r.recorded.late ? LATE_PROMOTION : r.was} />
                  <small>at {clock(r.recorded.at)}</small>
                </td>
                <td data-label="would have been">
                  <Ending words={r.changed.late && !r.notComparable ? LATE_PROMOTION : r.would} />
                  {r.notComparable ? (
                    <small>{r.notComparable}</small>
                  ) : (
                    <small>
                      at {clock(r.changed.at)}
                      {!r.undecided && shiftOf(r.recorded, r.changed)}
                    </small>
                  )}
                  {r.undecided && <small>this spec needs results of {r.undecided} that were not recorded</small>}
                  {r.group && !r.notComparable && <small>by its own checks; the rest of group {r.group} was not replayed</small>}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}
