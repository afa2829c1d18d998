// Behind whom a queued release waits. The server's rows cannot say it, because they are shared by
// people who may see different namespaces. `coalmine status` uses the same words
// (tools/status/turns.c).
import type { Row } from "./api";
import { idOf } from "./live";

const QUEUED = "it waits for its turn";
const NAMES_MAX = 5;

/**
 * The row, with the releases ahead of it named in `waits`. `running` are the rows that have a
 * turn.
 */
export function withAhead(row: Row, running: Row[]): Row {
  if (!row.queue || !row.waits) return row;
  const names = running
    .filter((other) => row.queue === "cluster" || other.namespace === row.namespace)
    .map(idOf)
    .sort();
  if (names.length === 0) return row;
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  return {
    ...row,
    waits: `${QUEUED}, behind ${names.slice(0, NAMES_MAX).join(", ")}${more}${row.waits.slice(QUEUED.length)}`,
  };
}
