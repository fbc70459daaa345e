// One initialized node, which a test starts again and again with the seals that it wants.
import assert from "node:assert/strict";
import { Barrier } from "#core/barrier/barrier.ts";
import type { InitRequest } from "#core/sealing/init-request.ts";
import { initialize } from "#core/sealing/initialize.ts";
import { QuorumOperations } from "#core/sealing/quorum/quorum-operations.ts";
import type { KeyUse } from "#core/sealing/seal-manager.ts";
import type { SealMigration } from "#core/sealing/seal-migration.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { Seal } from "#seals/seal.ts";
import { splitKey } from "#seals/shamir-seal.ts";
import { encodeShares } from "#seals/shares.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";

export type SealedCluster = Awaited<ReturnType<typeof aSealedCluster>>;

/** Two keys that form a quorum of another cluster. */
export const FOREIGN_KEYS = encodeShares(splitKey(randomBytes(32), { shares: 2, threshold: 2 })).base64;
/** Two well-formed keys that cannot be combined, because their lengths differ. */
export const MISMATCHED_KEYS = ["11".repeat(33), "22".repeat(32)];

/** By default, it has two keys, and both are needed. */
export async function aSealedCluster(kind: "shamir" | "auto", request: Partial<InitRequest> = {}) {
  const guarded = await GuardedNode.fresh();
  const { dependencies, node } = guarded;
  const seal = kind === "auto" ? guarded.seal : undefined;
  const { checks, writes, shares } = await initialize({
    request: { shares: 2, threshold: 2, ...request },
    seal,
    clusterName: "test",
    nowMs: 0,
    seeds: [],
    seedRootToken: () => "none",
  });
  await guarded.commit({ epoch: node.status.get("sealEpoch"), checks, writes });
  const migrations: SealMigration[] = [];
  /** Starts the node sealed. Without `configured`, it has a Shamir seal. */
  const start = (configured?: Seal, disabled?: Seal) => {
    node.seal();
    const migration = guarded.migration(configured, disabled);
    migrations.push(migration);
    const manager = guarded.sealManagerFor(configured, migration);
    const enter = async (keys: readonly string[], use?: KeyUse): Promise<void> => {
      for (const key of keys) await manager.submit(key, use);
    };
    const migrated = () => guarded.until("the migration ends", () => !migration.isInProgress);
    return { manager, migration, enter, migrated };
  };
  const unsealed = async () => {
    const started = start(seal);
    await started.enter(shares.base64);
    return started;
  };
  const parts = { ...dependencies, seal, barrier: new Barrier(dependencies), logTimeMs: () => 0 };
  return {
    guarded,
    parts,
    keys: shares.base64,
    quorum: new QuorumOperations(parts),
    start,
    unsealed,
    stored: (key: string) => dependencies.store.get(key) ?? assert.fail(`${key} is not stored`),
    put: (key: string, value: Uint8Array | undefined) =>
      guarded.commit({ epoch: node.status.get("sealEpoch"), checks: [], writes: [{ key, value }] }),
    [Symbol.asyncDispose]: async () => void (await Promise.all(migrations.map((one) => one.stop()))),
  };
}
