// Restores in the running cluster. Afterward, each token of the snapshot must have its true remaining TTL.
import { concatBytes } from "#lib/base/bytes.ts";
import { NO_OFFSET, rewound } from "#storage/replicated/clock-offset.ts";
import { offsetNow } from "#storage/shared/log-time.ts";
import { pieceKey, REWOUND_TIME_KEY, switchWrite } from "#storage/snapshot/restore-progress.ts";
import { encodeContentEnd, encodeContentHeader } from "#storage/snapshot/state-content.ts";
import { encodeRewind } from "#storage/state/rewind-mark.ts";
import type { Lifetimes } from "./lifetimes.ts";
import type { TimedCluster } from "./timed-cluster.ts";

function timeOf({ leader }: TimedCluster) {
  const process = leader?.process;
  return {
    logTimeMs: process?.node?.clock.nowMs() ?? 0,
    offset: process ? offsetNow(process.status) : NO_OFFSET,
  };
}

/** The archive has only a header, since the tokens are not in the state. @returns its restore */
export function saveSnapshot(cluster: TimedCluster, lifetimes: Lifetimes): () => Promise<void> {
  const { logTimeMs, offset } = timeOf(cluster);
  const restoreTokens = lifetimes.snapshot();
  return async () => {
    const value = concatBytes(encodeContentHeader(logTimeMs), encodeContentEnd(0));
    await cluster.writeOnce([{ key: pieceKey("c", 0), value }]);
    const time = rewound(timeOf(cluster), offset);
    const rewind = time ? [{ key: REWOUND_TIME_KEY, value: encodeRewind(time) }] : [];
    await cluster.writeOnce([switchWrite("c", "kept"), ...rewind]);
    restoreTokens();
  };
}
