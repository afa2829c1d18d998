// The past releases of a rollout, decided again with the spec in the editor (`coalmine replay --spec`).
import { useEffect, useState } from "preact/hooks";
import { post } from "./api";
import { Ending, LATE_PROMOTION, sentence } from "./parts";
import { day } from "./words";

interface End {
  at: string;
  late?: boolean;
}
interface Decided {
  releases: { id: string; was: string; would: string; undecided: string | null; group?: string; recorded: End; changed: End }[];
}

export function Decide({ rollout, yaml }: { rollout: string; yaml: string }) {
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
        post<Decided>("decide", { namespace, name, yaml }, end.signal).then(setDecided, (error: Error) => {
          if (!end.signal.aborted) setProblem(error.message);
        }),
      400,
    );
    return () => {
      clearTimeout(timer);
      end.abort();
    };
  }, [yaml]);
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
                </td>
                <td data-label="would have been">
                  <Ending words={r.changed.late ? LATE_PROMOTION : r.would} />
                  {r.undecided && <small>this spec needs results of {r.undecided} that were not recorded</small>}
                  {r.group && <small>by its own checks; the rest of group {r.group} was not replayed</small>}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}
