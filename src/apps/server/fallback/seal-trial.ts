// Tells a wrong seal stanza from an outage of the seal: only then can the saved seals decrypt the root key.
import type { ServerConfig } from "#config/server-config.ts";
import { openRootKey, wrappedRootKeys } from "#core/sealing/site-root-key.ts";
import type { Logger } from "#lib/base/logger.ts";
import { SealSet } from "#seals/seal-set.ts";
import { openSeals } from "../main/open-seals.ts";
import type { RunningServer } from "../main/running-server.ts";
import { pause } from "../system-clock.ts";

/** Twice the longest pause between attempts to unseal, in case an outage has just ended. */
const GRACE_MS = 10_000;

/** Waits until the node unseals or stops, or until it stays sealed although the saved seals work. */
export async function needsSavedSeals(
  { sealManager, cluster }: RunningServer,
  saved: ServerConfig,
  { logger, signal }: { logger: Logger; signal: AbortSignal },
): Promise<boolean> {
  const { epoch } = sealManager;
  const isWaiting = (): boolean => !signal.aborted && sealManager.isSealed && sealManager.epoch === epoch;
  const rootKeys = wrappedRootKeys(cluster.store, saved.storage.cluster?.site);
  if (!isWaiting() || cluster.membership.isRemoved || rootKeys.length === 0) return false;
  const { seals } = await openSeals({ seals: saved.seals, formerSeals: [] }, logger.named("saved"));
  if (seals.length === 0) return false;
  const seal = new SealSet(seals, pause);
  try {
    while (isWaiting()) {
      const outcome = await openRootKey(seal, cluster.store, rootKeys);
      if (outcome.kind === "unwrapped") outcome.secret.wipe();
      await pause(GRACE_MS, signal);
      if (outcome.kind === "unwrapped") return isWaiting();
    }
    return false;
  } finally {
    await seal.close();
  }
}
