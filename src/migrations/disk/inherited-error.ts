// Versions before 0.5 let log time fall behind the wall clock, and stored no offset. After a full stop, only
// LevelDB's files tell that error from the outage (docs/decisions/time.md). In doubt, the time counts.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { APPLIED_STATE_KEY, decodeAppliedState, type StateStore } from "#storage/state/applied-state.ts";
import { RecentIds } from "#storage/state/recent-ids.ts";

/** A checkpoint writes an entry to a table within a minute. */
const WRITE_DELAY_MS = 120_000;
/** A start writes old entries again. Without a quorum, no election follows that would show it. */
const REPLAY_MS = 60_000;
const FLUSH = /Level-0 table #\d+: [1-9]\d* bytes OK/;

/** The wall time at which the state last got an entry, if it is known. Call it before the state is opened. */
export function stateWrittenAtMs(directory: string, hasPeers: boolean): number | undefined {
  try {
    const infoLog = join(directory, "LOG");
    const lines = readFileSync(infoLog, "latin1").trimEnd().split("\n");
    // A copy has other file times.
    if (!(Math.abs(statSync(infoLog).mtimeMs - timeOf(lines.at(-1))) < WRITE_DELAY_MS)) return undefined;
    const unflushed = readdirSync(directory)
      .filter((name) => name.endsWith(".log"))
      .map((name) => statSync(join(directory, name)))
      .findLast(({ size }) => size > 0);
    const atMs = unflushed?.mtimeMs ?? timeOf(lines.findLast((line) => FLUSH.test(line)));
    return atMs - timeOf(lines[0]) >= (hasPeers ? REPLAY_MS : 0) ? Math.floor(atMs) : undefined;
  } catch {
    return undefined;
  }
}

/** LevelDB logs local time, as in `2027/01/02-14:19:42.733295`. */
function timeOf(line = ""): number {
  return Date.parse(line.slice(0, 23).replace("-", "T").replaceAll("/", "-"));
}

/** Log time minus the wall clock at the last entry, if they differed. */
export async function inheritedErrorMs(
  store: Pick<StateStore, "getRaw" | "rawPages">,
  writtenAtMs: number | undefined,
): Promise<number | undefined> {
  const bytes = store.getRaw(APPLIED_STATE_KEY);
  if (bytes === undefined || writtenAtMs === undefined) return undefined;
  const { index, logTimeMs } = decodeAppliedState(bytes);
  if (writtenAtMs - logTimeMs < WRITE_DELAY_MS) return undefined;
  // An election writes the state without a log time, even long after the cluster was sealed.
  return (await RecentIds.load(store, 0)).hasEntry(index) ? logTimeMs - writtenAtMs : undefined;
}
