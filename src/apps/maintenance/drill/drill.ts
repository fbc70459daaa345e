// Proves that a snapshot can be restored, without contacting the cluster: loads it into a temporary store,
// unwraps the root key, and decrypts every record.
import { createReadStream } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { describeUnwrapFailure } from "#core/sealing/pending-join.ts";
import { privateBarrier, readKeyringBytes } from "#core/sealing/private-barrier.ts";
import {
  ROOT_KEY_KEY,
  SEAL_CONFIG_KEY,
  type SealConfig,
  sealConfigRecord,
} from "#core/sealing/seal-records.ts";
import { StateCheck } from "#core/verification/state-check.ts";
import type { Secret } from "#lib/base/secret.ts";
import type { Seal } from "#seals/seal.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { writeRecords } from "#storage/snapshot/write-records.ts";

export interface DrillOptions {
  readonly file: string;
  /** Parent of the temporary directory. */
  readonly parent: string;
  /** Opens the seal that protected the root key when the snapshot was taken. */
  readonly sealOf: (config: SealConfig) => Promise<Seal>;
  readonly monotonicMs: () => number;
}

export interface DrillResult {
  readonly records: number;
  readonly bytes: number;
  readonly writingMs: number;
  /** The first keys whose records do not decrypt. */
  readonly damaged: readonly string[];
}

/** The seal never tried its key, so the failure says nothing about the snapshot. */
export class UnusableSealError extends Error {}

const CACHE_BYTES = 8 * 1024 * 1024;

/** @throws UnusableSealError, or Error if the snapshot is unusable */
export async function drill({ file, parent, sealOf, monotonicMs }: DrillOptions): Promise<DrillResult> {
  const directory = await mkdtemp(join(parent, "coffer-drill-"));
  try {
    await using store = await LevelStore.open({ directory, cacheBytes: CACHE_BYTES, mustExist: false });
    const startedMs = monotonicMs();
    await writeRecords(createReadStream(file), store);
    await store.flush();
    const writingMs = monotonicMs() - startedMs;
    const rootKey = await openRootKey(store, sealOf);
    try {
      const { records, bytes, damaged } = await readAll(store, rootKey);
      return { records, bytes, damaged, writingMs };
    } finally {
      rootKey.wipe();
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function openRootKey(store: LevelStore, sealOf: DrillOptions["sealOf"]): Promise<Secret> {
  const config = store.get(SEAL_CONFIG_KEY);
  const wrapped = store.get(ROOT_KEY_KEY);
  if (!config || !wrapped) throw new Error("the snapshot contains no root key");
  const seal = await sealOf(sealConfigRecord.decode(config.value));
  try {
    const outcome = await seal.unwrap(wrapped.value, "root-key");
    if (outcome.kind === "unwrapped") return outcome.secret;
    const reason = `the ${seal.type} seal cannot decrypt its root key: ${describeUnwrapFailure(outcome)}`;
    const isUntried = outcome.kind === "other-seal" || outcome.kind === "unreachable";
    throw isUntried ? new UnusableSealError(reason) : new Error(reason);
  } finally {
    await seal.close();
  }
}

async function readAll(store: LevelStore, rootKey: Secret): Promise<ReturnType<StateCheck["conclude"]>> {
  const { barrier, keys } = privateBarrier(rootKey, readKeyringBytes(store, rootKey), store);
  try {
    const check = new StateCheck(barrier, store);
    for await (const page of store.rawPages("")) check.take(page);
    return check.conclude();
  } finally {
    keys.zero();
  }
}
