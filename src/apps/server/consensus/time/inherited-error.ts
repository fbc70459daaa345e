// Versions before 0.5 let log time fall behind the wall clock, and stored no offset. After a full stop, only
// the times of their files tell that error from the outage (docs/decisions/time.md).
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseExpiryKey } from "#core/state/expiry.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { EXPIRY_PREFIX } from "#storage/key-areas.ts";
import { APPLIED_STATE_KEY, decodeAppliedState, type StateStore } from "#storage/state/applied-state.ts";
import { RecentIds } from "#storage/state/recent-ids.ts";

/** A checkpoint writes an entry to a table within a minute. */
const WRITE_DELAY_MS = 120_000;
/** Files that were all written within this time are a copy. */
const COPY_MS = 5000;

/** The wall time of the state's last write, if it is known. Call it before the state is opened. */
export function stateWrittenAtMs(dataDirectory: string): number | undefined {
  try {
    const directory = stateDirectory(dataDirectory);
    const writtenAtMs = readdirSync(directory)
      .filter((name) => /\.(ldb|log)$/.test(name))
      .map((name) => statSync(join(directory, name)))
      .reduce((latestMs, { size, mtimeMs }) => (size > 0 ? Math.max(latestMs, mtimeMs) : latestMs), 0);
    const isCopy = writtenAtMs - statSync(join(dataDirectory, "node.json")).mtimeMs < COPY_MS;
    return isCopy ? undefined : Math.floor(writtenAtMs);
  } catch {
    return undefined;
  }
}

/** Log time minus the wall clock, if counting the difference as an outage would expire a credential. */
export async function inheritedErrorMs(
  store: Pick<StateStore, "getRaw" | "rawPages">,
  writtenAtMs: number | undefined,
): Promise<number | undefined> {
  const bytes = store.getRaw(APPLIED_STATE_KEY);
  if (bytes === undefined || writtenAtMs === undefined) return undefined;
  const { index, logTimeMs } = decodeAppliedState(bytes);
  if (writtenAtMs - logTimeMs < WRITE_DELAY_MS) return undefined;
  // An election writes the state without a log time, even long after the cluster was sealed.
  if (!(await RecentIds.load(store, 0)).hasEntry(index)) return undefined;
  for await (const [first] of store.rawPages(EXPIRY_PREFIX)) {
    const next = first && parseExpiryKey(first[0]);
    return next && next.atMs < writtenAtMs ? logTimeMs - writtenAtMs : undefined;
  }
  return undefined;
}
