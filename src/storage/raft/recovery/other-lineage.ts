// What a node does with its log when another lineage of the cluster has replaced its own. Pure.
import type { Entry, LogPlace } from "#raft/core/entry.ts";
import type { LogPort } from "#raft/node/ports.ts";
import type { LogWrite } from "../../log/log-write.ts";
import { withoutAcknowledgements } from "./recovery-marks.ts";

const PAGE_BYTES = 1 << 20;

function placeAt(log: Pick<LogPort, "term">, index: number): LogPlace {
  return { index, term: log.term(index) ?? 0 };
}

export interface LogEnd extends LogPlace {
  /** The last entry that is known to be committed, and the first one of each later term. */
  readonly terms: readonly LogPlace[];
}

export function endOfLog(log: Pick<LogPort, "hardState" | "lastIndex" | "term">): LogEnd {
  const terms = [placeAt(log, log.hardState.commit)];
  for (let index = log.hardState.commit + 1; index <= log.lastIndex; index++) {
    const place = placeAt(log, index);
    if (place.term !== terms.at(-1)?.term) terms.push(place);
  }
  return { ...placeAt(log, log.lastIndex), terms };
}

/** The entries that are not shared, page by page. @param isShared true up to some entry, false after it */
export function* entriesBehind(
  log: Pick<LogPort, "firstIndex" | "lastIndex" | "term" | "entries">,
  isShared: (place: LogPlace) => boolean,
): Iterable<readonly Entry[]> {
  const end = log.lastIndex + 1;
  for (let index = log.firstIndex; index < end;) {
    const page = isShared(placeAt(log, index)) ? [] : (log.entries(index, end, PAGE_BYTES) ?? []);
    if (page.length > 0) yield page;
    index += Math.max(1, page.length);
  }
}

/** The last entry known to be committed. After a crash the state may be ahead of the log's commit index. */
export function committedPlace(log: Pick<LogPort, "hardState" | "term">, applied: number): LogPlace {
  return placeAt(log, Math.max(log.hardState.commit, applied));
}

/** Drops uncommitted entries, which others may replace. */
export function withoutUncommitted(
  log: Pick<LogPort, "lastIndex" | "mark">,
  committed: LogPlace,
): Pick<LogWrite, "truncateFrom" | "snapshot"> {
  const truncateFrom = committed.index < log.lastIndex ? committed.index + 1 : undefined;
  return { ...(truncateFrom && { truncateFrom }), ...withoutAcknowledgements(log) };
}
