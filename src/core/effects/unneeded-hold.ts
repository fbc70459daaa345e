// A migrated cluster is on hold so that a trial cannot rotate the original's credentials. Without a mount
// that could do so, the hold would only block the mounts that are enabled later.
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { EffectsOwner } from "./effects-owner.ts";

interface UnneededHoldOptions extends Pick<CoreThread, "transactor"> {
  readonly effectsOwner: EffectsOwner;
  readonly mounts: {
    whoseEngine(
      transaction: Transaction,
      has: (engine: AnyEngine) => boolean,
    ): Promise<readonly MountEntry[]>;
  };
}

/** For a leader. @throws VaultError */
export async function releaseUnneededHold({
  effectsOwner,
  transactor,
  mounts,
}: UnneededHoldOptions): Promise<void> {
  if (!effectsOwner.isHeldAsPrecaution) return;
  await transactor.run(async (transaction) => {
    const hasPlugins = (await mounts.whoseEngine(transaction, () => true)).some(({ plugin }) => plugin);
    if (hasPlugins || (await mounts.whoseEngine(transaction, hasExternalEffects)).length > 0) return;
    if (effectsOwner.isHeldAsPrecaution) effectsOwner.release(transaction);
  });
}

function hasExternalEffects({ credentials = [], secrets = [] }: AnyEngine): boolean {
  return credentials.length > 0 || secrets.some(({ isExternal }) => isExternal);
}
