// All rollouts in one table. Only the rows on the screen are drawn, so thousands of them scroll as a dozen do.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { address, replaceAddress } from "./address";
import { keyIsTold, type Row, type Step } from "./api";
import { idOf, useClock, useLive } from "./live";
import { hasRelease, Phase, sentence, Share, Unheard } from "./parts";
import { withAhead } from "./turns";
import { ago, atRest, byNumbers, earliest, isRollback, isUnderWay, openGates, splitChange, until, when } from "./words";

const groups: [string, string, (row: Row) => boolean][] = [
  ["", "All", () => true],
  ["trouble", "Degraded", (row) => row.trouble > 0],
  ["person", "Needs action", (row) => row.needsPerson],
  ["moving", "In progress", (row) => isUnderWay(row.phase)],
  ["failed", "Failed", (row) => row.phase === "Failed"],
  ["gates", "Gate left open", (row) => row.openGates.length > 0],
];

const failedChecksOf = (row: Row) => row.checksAtRollback ?? row.failedChecks;

type Order = (a: Row, b: Row) => number;
const compare = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0);
const byName: Order = (a, b) => byNumbers(a.name, b.name) || byNumbers(a.namespace, b.namespace);
/** What fails now comes first, then who waits for a person, then what has failed, the newest before the others. */
function rank(row: Row) {
  if (row.trouble > 0) return 0;
  if (row.phase === "Failed") return row.needsPerson ? 2 : 5;
  // A freeze pauses every Canary, also those without a release.
  if (row.needsPerson) return row.paused && row.inSync ? 6 : 1;
  return isUnderWay(row.phase) ? (row.waits ? 3 : 4) : row.openGates.length > 0 ? 6 : 7;
}
const byNeed: Order = (a, b) =>
  rank(a) - rank(b) || b.trouble - a.trouble || (a.phase === "Failed" ? compare(b.since ?? "", a.since ?? "") : 0);
const byTime =
  (time: (row: Row) => string | null | undefined): Order =>
  (a, b) =>
    compare(time(a) ?? "9", time(b) ?? "9");
const columns: { id: string; name: string; order: Order }[] = [
  { id: "name", name: "Release", order: byName },
  { id: "phase", name: "Phase", order: (a, b) => compare(a.phase, b.phase) },
  { id: "traffic", name: "New version traffic", order: (a, b) => b.weight - a.weight },
  { id: "failed", name: "Failed / threshold", order: (a, b) => failedChecksOf(b) - failedChecksOf(a) },
  { id: "state", name: "Status", order: byNeed },
  { id: "promotion", name: "Earliest promotion", order: byTime((row) => row.promotionAt) },
  { id: "since", name: "Changed", order: (a, b) => compare(b.since ?? "", a.since ?? "") },
];

/** Events and messages name a Canary as `name.namespace`, and the CLI as `namespace/name`. */
const searchedText = (row: Row) =>
  [idOf(row), `${row.name}.${row.namespace}`, row.phase, row.group, row.change].join(" ").toLowerCase();

function choose(rows: Iterable<Row>, query: URLSearchParams): Row[] {
  const words = (query.get("q") ?? "").toLowerCase().split(/\s+/);
  const inGroup = (groups.find(([id]) => id === query.get("show")) ?? groups[0])[2];
  const sort = query.get("sort") ?? "state";
  const order = (columns.find(({ id }) => id === sort.replace("-", "")) ?? columns[4]).order;
  const sign = sort.startsWith("-") ? -1 : 1;
  return [...rows]
    .filter((row) => inGroup(row) && words.every((word) => searchedText(row).includes(word)))
    .sort((a, b) => sign * order(a, b) || byName(a, b));
}

/** Which rows are on the screen, of a list that scrolls with the page. */
function useWindow(count: number) {
  const body = useRef<HTMLTableSectionElement>(null);
  const [seen, setSeen] = useState({ from: 0, to: 40, height: 56 });
  useLayoutEffect(() => {
    const look = () => {
      if (!body.current) return;
      const height = body.current.querySelector("tr.row")?.getBoundingClientRect().height || 56;
      const top = -body.current.getBoundingClientRect().top;
      // Some more than are seen, in steps: not each pixel draws anew.
      const from = Math.max(0, Math.floor(top / height / 10) * 10 - 10);
      const to = from + Math.ceil(innerHeight / height / 10) * 10 + 30;
      setSeen((old) => (old.from === from && old.to === to && old.height === height ? old : { from, to, height }));
    };
    look();
    addEventListener("scroll", look, { passive: true });
    addEventListener("resize", look);
    return () => {
      removeEventListener("scroll", look);
      removeEventListener("resize", look);
    };
  }, [count]);
  const from = Math.min(seen.from, Math.max(0, count - 1));
  return { body, from, to: Math.min(seen.to, count), height: seen.height };
}

/** Stands for the rows that are not drawn. One cell: more would make columns that a small screen does not show. */
const Gap = ({ height }: { height: number }) =>
  height > 0 ? (
    <tr class="gap" aria-hidden="true">
      <td style={{ height: `${height}px` }} />
    </tr>
  ) : null;

function stepWords(row: Row, step: Step) {
  if (isRollback(step)) return "Rollback";
  if (step.audience === row.audience) return "Next step";
  return `Next: ${step.audience},`;
}

/** "Next check in 7s. Next: 50%, in 29m" */
function whatComes(row: Row, now: number) {
  const check = row.next?.onlyChecks && `Next check ${until(row.next.at, now)}`;
  const step = row.nextStep && `${stepWords(row, row.nextStep)} ${until(row.nextStep.at, now)}`;
  return [check, step].filter(Boolean).join(". ");
}

function State({ row, now }: { row: Row; now: number }) {
  // Its name stands in the same line already.
  const waits = row.waits?.replace(`${row.name}.${row.namespace} was `, "").replace(".metadata.annotations.", "");
  if (waits)
    return (
      <span class="state" title={sentence(waits)}>
        {row.needsPerson && row.trouble === 0 && <b class="person">Needs action: </b>}
        <bdi>{row.needsPerson && row.trouble === 0 ? waits : sentence(waits)}</bdi>
      </span>
    );
  if (row.next)
    return (
      <span class="state soft" title={row.next.what}>
        {whatComes(row, now)}
      </span>
    );
  return <span class="state soft">{row.needsPerson ? "Needs action" : atRest(row)}</span>;
}

function Failed({ row }: { row: Row }) {
  const judged = isUnderWay(row.phase) && hasRelease(row.phase);
  const failed = failedChecksOf(row);
  if (!judged && failed === 0 && row.checksAtRollback == null) return <td class="c-failed number soft blank">–</td>;
  return (
    <td class="c-failed number">
      {failed > 0 ? `${failed}/${row.threshold}` : <span class="soft">none</span>}
      {judged && row.unreadChecks > 0 && <small> {row.unreadChecks} with metric errors</small>}
    </td>
  );
}

function Line({ row, index, now }: { row: Row; index: number; now: number }) {
  const promotionAt = row.promotionAt && earliest({ ...row, promotionAt: row.promotionAt }, now);
  const [oldVersion, newVersion] = splitChange(row.change ?? "");
  return (
    <tr class={`row${row.trouble > 0 ? " trouble" : row.needsPerson ? " person" : ""}`} aria-rowindex={index + 2}>
      <th scope="row">
        <a href={address(["rollout", row.namespace, row.name])}>
          <bdi>{row.name}</bdi>
        </a>
        <small class="about" title={row.change ?? undefined}>
          <span>
            <bdi>{row.namespace}</bdi>
            {row.group && ` · group ${row.group}`}
            {oldVersion && <bdi> · {oldVersion}</bdi>}
          </span>
          {newVersion && <bdi class="new-version">{newVersion}</bdi>}
          {row.openGates.length > 0 && row.waits && (
            <span class="gates" title={openGates(row.openGates)}>
              {" "}
              · gate left open
            </span>
          )}
        </small>
      </th>
      <td class="c-phase">
        <Phase row={row} />
      </td>
      <td class="c-share">{hasRelease(row.phase) ? <Share of={row} /> : <span class="soft blank">–</span>}</td>
      <Failed row={row} />
      <td class="c-state">
        <State row={row} now={now} />
        {row.openGates.length > 0 && !row.waits && (
          <small class="gates" title={openGates(row.openGates)}>
            Gate left open: <bdi>{row.openGates.join(", ")}</bdi>
          </small>
        )}
      </td>
      <td class="c-promotion number">
        {promotionAt && (
          <>
            {when(promotionAt, now)}
            <small>{until(promotionAt, now)}</small>
          </>
        )}
        {row.waitEndsAt && (
          <>
            <small>waits until</small>
            {when(row.waitEndsAt, now)}
          </>
        )}
      </td>
      <td class="c-since number soft">{row.since && ago(row.since, now)}</td>
    </tr>
  );
}

/** `/` goes to the search, `j` and `k` to the next rollout and the one before. */
function useKeys() {
  useEffect(() => {
    const press = (event: KeyboardEvent) => {
      const typing = (event.target as HTMLElement).matches("input, textarea, select, [contenteditable]");
      if (typing || event.ctrlKey || event.metaKey || event.altKey || !"/jk".includes(event.key)) return;
      event.preventDefault();
      if (event.key === "/") return document.querySelector<HTMLInputElement>('input[type="search"]')?.focus();
      const links = [...document.querySelectorAll<HTMLAnchorElement>(".rollouts .row th a")];
      const at = links.indexOf(document.activeElement as HTMLAnchorElement);
      const next = links[at < 0 ? 0 : at + (event.key === "j" ? 1 : -1)];
      next?.focus();
      next?.scrollIntoView({ block: "nearest" });
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
}

export function Now({ query }: { query: URLSearchParams }) {
  const live = useLive();
  const now = useClock();
  const counts = useMemo(() => groups.map(([, , belongs]) => [...live.rows.values()].filter(belongs).length), [live.version]);
  const rows = useMemo(() => choose(live.rows.values(), query), [live.version, query]);
  const running = useMemo(() => [...live.rows.values()].filter((row) => row.hasTurn), [live.version]);
  const { body, from, to, height } = useWindow(rows.length);
  const sort = query.get("sort") ?? "state";
  const filter = (name: string, value: string) => {
    const asked = new URLSearchParams(query);
    if (value) asked.set(name, value);
    else asked.delete(name);
    replaceAddress(address([], asked));
  };
  const wanted = useMemo(
    () => [...live.rows.values()].filter((row) => row.needsPerson || row.trouble > 0).length,
    [live.version],
  );
  useEffect(() => {
    document.title = `${wanted > 0 ? `(${wanted}) ` : ""}Releases · Coalmine`;
  }, [wanted]);
  useKeys();

  return (
    <main id="main" tabIndex={-1}>
      <h1 class="quiet">Releases</h1>
      <div class="filters" role="search">
        <div class="groups" role="group" aria-label="Show">
          {groups.map(
            ([id, name], i) =>
              (id !== "gates" || counts[i] > 0 || query.get("show") === id) && (
                <button aria-pressed={(query.get("show") ?? "") === id} onClick={() => filter("show", id)}>
                  {name} <span>{counts[i].toLocaleString("en")}</span>
                </button>
              ),
          )}
        </div>
        <input
          type="search"
          aria-label="Find by name, namespace, group, image or phase"
          placeholder="Name, namespace, group or image"
          aria-keyshortcuts="/"
          value={query.get("q") ?? ""}
          onInput={(event) => filter("q", event.currentTarget.value)}
        />
      </div>
      <Unheard />
      <table class="rollouts" aria-rowcount={rows.length + 1}>
        <caption class="unseen">Releases, {columns.find(({ id }) => id === sort.replace("-", ""))?.name} first</caption>
        <thead>
          <tr aria-rowindex={1}>
            {columns.map(({ id, name }) => {
              const up = sort === id;
              const down = sort === `-${id}`;
              return (
                <th scope="col" class={`c-${id}`} aria-sort={up ? "ascending" : down ? "descending" : undefined}>
                  <button onClick={() => filter("sort", up ? `-${id}` : id)}>
                    {name}
                    <span aria-hidden="true">{up ? " ↓" : down ? " ↑" : ""}</span>
                  </button>
                </th>
              );
            })}
          </tr>
        </thead>
        <tbody ref={body}>
          <Gap height={from * height} />
          {rows.slice(from, to).map((row, i) => (
            <Line key={idOf(row)} row={withAhead(row, running)} index={from + i} now={now} />
          ))}
          <Gap height={(rows.length - to) * height} />
        </tbody>
      </table>
      {rows.length === 0 && !live.problem && (
        <p class="empty">
          {!live.synced
            ? "Reading the releases …"
            : live.rows.size > 0
              ? "No release matches."
              : keyIsTold
                ? "There is no Canary yet that you may see. "
                : "There is no Canary in this cluster yet. "}
          {live.synced && live.rows.size === 0 && (
            <>
              <a href="#/play">Simulate one</a>, change it until it does what you want, and copy its YAML for{" "}
              <code>kubectl apply</code>.
            </>
          )}
        </p>
      )}
    </main>
  );
}
