// The keys of a simulated cluster. They are replicated like all other records, so a DR secondary has those
// that reached it before the partition, and signs its failover with them.
import { type ClusterKeys, signed, withFailoverKey } from "#cluster/membership/lineage/failover-signature.ts";
import type { Barrier } from "#core/barrier/barrier.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import type { Write } from "#storage/kv-store.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";

const KEY_BYTES = 32;
const ROOT_KEY = "logical/root-key";
/** All terms, the oldest first. */
const KEYRING = "logical/keyring";
const FAILOVER_KEYS = "logical/failover-keys";

export interface SiteKeys {
  readonly rootKey: Uint8Array;
  readonly keyring: Uint8Array;
}

const INITIAL: SiteKeys = {
  rootKey: new Uint8Array(KEY_BYTES).fill(1),
  keyring: new Uint8Array(KEY_BYTES).fill(2),
};

export const KEY_CHANGES = ["key rotation", "rekey", "restore", "restore of another cluster"] as const;

export function keysOf(machine: SimulatedMachine): SiteKeys {
  return {
    rootKey: read(machine, ROOT_KEY) ?? INITIAL.rootKey,
    keyring: read(machine, KEYRING) ?? INITIAL.keyring,
  };
}

/** What the change writes on `leader`. A restore brings back the keys of the cluster's first snapshot. */
export function keyWrites(
  change: (typeof KEY_CHANGES)[number],
  leader: SimulatedMachine,
  random: SeededRandom,
): Write[] {
  const { rootKey, keyring } = keysOf(leader);
  const fresh = (): Uint8Array => random.bytes(KEY_BYTES);
  const next = {
    "key rotation": () => ({ rootKey, keyring: Uint8Array.from([...keyring, ...fresh()]) }),
    rekey: () => ({ rootKey: fresh(), keyring }),
    restore: () => INITIAL,
    "restore of another cluster": () => ({ rootKey: fresh(), keyring: fresh() }),
  }[change]();
  const recorded = recordedKeysOf(leader);
  return [
    { key: FAILOVER_KEYS, value: withFailoverKey(recorded, clusterKeysOf(next).firstKey) ?? recorded },
    { key: ROOT_KEY, value: next.rootKey },
    { key: KEYRING, value: next.keyring },
  ];
}

export function signedWith(keys: SiteKeys, lineage: Lineage): Lineage {
  return signed(clusterKeysOf(keys), lineage);
}

/** What a node verifies a failover with. */
export function barrierOf(machine: SimulatedMachine): Pick<Barrier, "withRootKey" | "withFirstKey"> {
  return {
    withRootKey: (use) => use(keysOf(machine).rootKey),
    withFirstKey: (use) => use(clusterKeysOf(keysOf(machine)).firstKey),
  };
}

function clusterKeysOf({ rootKey, keyring }: SiteKeys): ClusterKeys {
  return { rootKey, firstKey: keyring.subarray(0, KEY_BYTES) };
}

/** Autopilot records the first key as soon as the cluster has a site. */
export function recordedKeysOf(machine: SimulatedMachine): Uint8Array | undefined {
  return read(machine, FAILOVER_KEYS) ?? withFailoverKey(undefined, INITIAL.keyring);
}

function read({ store }: SimulatedMachine, key: string): Uint8Array | undefined {
  const stored = store.getRaw(key);
  return stored && decodeStored(stored).value;
}
