// Where a Canary to be played comes from.
import { useRef } from "preact/hooks";
import { readAddress } from "./address";
import { get, rolloutPath, type About, type File, type Rollout } from "./api";
import example from "./example.yaml";
import { idOf, useLive } from "./live";
import { fresh, fromLink, toLink, type Played } from "./state";
import { byNumbers } from "./words";

export interface Taken {
  yaml: string;
  /** `NAMESPACE/NAME`, where it is from the cluster. */
  rollout?: string;
  /** What its newest release was like, as far as it was measured. */
  measured?: Partial<Played>;
  /** Where it is from a scenario: how that was played. */
  file?: File;
  /** Why it is not what the address or somebody has asked for. */
  problem?: string;
}

/** The shortest end of a file's path that no other file has. */
function nameOf({ name }: File, files: File[]): string {
  if (name === "-") return "standard input";
  const endOf = (path: string, count: number) => path.split("/").slice(-count).join("/");
  let count = 1;
  while (files.some((other) => other.name !== name && endOf(other.name, count) === endOf(name, count))) count++;
  return endOf(name, count);
}

const HEALTHY_ERRORS = 0.001;

/** What the editor shows. It is `touched` once somebody has edited the text or moved a slider. */
export interface Bench {
  played: Played;
  taken: Taken;
  touched: boolean;
}
export function benchOf(taken: Taken, about: About | null): Bench {
  const { yaml, file, measured } = taken;
  return { played: { ...fresh(yaml, yaml), ...(file ?? about)?.settings, file: file?.name, ...measured }, taken, touched: false };
}
export const isEdited = ({ played, taken }: Bench) => played.yaml !== taken.yaml;

/** The query of the address. It names a file whose text is unchanged, so that a reload reads the file again. */
export async function queryOf(bench: Bench): Promise<Record<string, string>> {
  const { file, rollout } = bench.taken;
  const named = file && bench.played.file && !isEdited(bench) ? { file: file.name } : undefined;
  if (named && !bench.touched) return named;
  return { ...named, ...(rollout && { rollout }), s: await toLink(bench.played) };
}

/** The sliders begin where the release was. */
function measuredOf(r: Rollout): Partial<Played> {
  const value = (metric: string) => r.checks.find((c) => c.metric === metric)?.value;
  const rate = value("request-success-rate");
  const latencyMs = value("request-duration");
  return {
    errors: rate == null ? HEALTHY_ERRORS : Math.min(1, Math.max(0, Math.round(100 * (100 - rate)) / 10_000)),
    ...(latencyMs != null && latencyMs > 0 && { latencyMs: Math.round(latencyMs) }),
  };
}

export async function fromCluster(id: string): Promise<Taken> {
  const [namespace, name] = id.split("/");
  const rollout = await get<Rollout>(rolloutPath({ namespace, name }));
  return { yaml: rollout.yaml, rollout: id, measured: measuredOf(rollout) };
}

/** What the address says, else a file of the command line, else an example. */
export async function begin(about: About | null): Promise<Bench> {
  const { query } = readAddress();
  const files = about?.files ?? [];
  const named = files.find(({ name }) => name === query.get("file"));
  const rollout = query.get("rollout") ?? undefined;
  const link = query.get("s");
  const linked = link && (await fromLink(link));
  if (named) {
    const bench = benchOf({ yaml: named.yaml, file: named }, about);
    if (!linked) return bench;
    const { canary, requests, errors, latencyMs } = linked;
    return { ...bench, played: { ...bench.played, canary, requests, errors, latencyMs }, touched: true };
  }
  if (linked) {
    const file = files.find(({ name }) => name === linked.file);
    // A text that only the link has counts as edited.
    const yaml = file?.yaml ?? (rollout && linked.base) ?? example;
    return { played: linked, taken: { yaml, rollout, file }, touched: true };
  }
  const otherwise: Taken = files[0] ? { yaml: files[0].yaml, file: files[0] } : { yaml: example };
  const instead = files[0] ? nameOf(files[0], files) : "an example";
  const taken: Taken = rollout
    ? await fromCluster(rollout).catch((error: Error) => ({
        ...otherwise,
        problem: `${rollout} cannot be read: ${error.message}. This is ${instead}`,
      }))
    : otherwise;
  if (link && !taken.problem)
    taken.problem = `the link is cut off or changed, and what it held is lost. This is ${rollout ?? instead}`;
  if (query.has("file")) taken.problem ??= `${query.get("file")} is not among the files of this dashboard. This is ${instead}`;
  return benchOf(taken, about);
}

interface Props {
  files: File[];
  taken: Taken;
  take: (taken: Taken) => void;
  fail: (problem: string) => void;
}
export function Take({ files, taken, take, fail }: Props) {
  const rows = [...useLive().rows.values()].map(idOf).sort(byNumbers);
  const picker = useRef<HTMLInputElement>(null);
  const choose = async ({ currentTarget: select }: Event & { currentTarget: HTMLSelectElement }) => {
    const id = select.value;
    select.value = "";
    if (id === "example") take({ yaml: example });
    else await fromCluster(id).then(take, (error: Error) => fail(`${id} cannot be read: ${error.message}`));
  };
  return (
    <div class="bar">
      {files.map((file) => (
        <button aria-pressed={taken.file?.name === file.name} onClick={() => take({ yaml: file.yaml, file })}>
          {nameOf(file, files)}
        </button>
      ))}
      <select aria-label="Choose a Canary" onChange={choose}>
        <option value="">Choose a Canary …</option>
        {rows.map((id) => (
          <option>{id}</option>
        ))}
        <option value="example">an example</option>
      </select>
      <button onClick={() => picker.current!.click()}>Open a file</button>
      <input
        ref={picker}
        type="file"
        hidden
        accept=".yaml,.yml,.json"
        onChange={async ({ currentTarget: input }) => {
          const [chosen] = input.files ?? [];
          if (chosen) take({ yaml: await chosen.text() });
          input.value = "";
        }}
      />
    </div>
  );
}
