// Writes a copied state to the destination. The completion record is written last: until then, the
// destination holds no cluster and the migration can resume.
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { NodeFile } from "#cluster/membership/node-file.ts";
import { findState, storeState } from "#cluster/state-transfer/stored-state.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { adoptStateDirectory, newStateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { encodeNodeMark, stateMarkWrite } from "#storage/raft/recovery/recovery-marks.ts";
import { encodeLease, firstLease } from "#storage/shared-log/lease-record.ts";
import { LEASE_KEY, type SharedStore } from "#storage/shared-log/shared-store.ts";
import type { AppliedState } from "#storage/state/applied-state.ts";
import type { WorkDirectory } from "./work-directory.ts";

const CACHE_BYTES = 1 << 20;
/** A placeholder member: a state needs at least one, and the first leader replaces it. */
const NOBODY = 1;

function newCluster() {
  return { clusterId: randomUuid(), lineageId: randomUuid() };
}

/** @throws Error if it already holds a cluster */
export async function requireEmptyStore(store: SharedStore): Promise<void> {
  if ((await store.get(LEASE_KEY)) !== undefined) throw new Error("it already contains a cluster");
}

export async function intoStore(
  store: SharedStore,
  { copy, work }: { readonly copy: LevelStore; readonly work: WorkDirectory },
  { index, term, logTimeMs }: AppliedState,
): Promise<void> {
  await using records = copy.freeze();
  const parts = await work.writing(store);
  const snapshot = { index, term, membership: { ...EMPTY_MEMBERSHIP, voters: [NOBODY] } };
  const earlier = await findState(store);
  if (!(await storeState(parts, { snapshot, pages: () => records.pages() }, earlier?.mark)))
    throw new Error("another migration is writing to it");
  const lease = firstLease(newCluster(), { holder: NOBODY, term, logTimeMs, applied: index });
  const isFirst = await store.create(
    LEASE_KEY,
    encodeLease({ ...lease, isReleased: true, removedThrough: index }),
  );
  if (!isFirst) throw new Error("another migration is writing to it");
}

/** Removes what an interrupted migration has left. @throws Error when the directory holds anything else */
export function requireEmptyDirectory(directory: string): void {
  if (!existsSync(directory)) return;
  const names = readdirSync(directory).filter((name) => name !== "lost+found");
  const isLeft = names.every((name) => /^(state(-\d+)?|state\.json|node\.json(\.new)?)$/.test(name));
  const file = join(directory, "node.json");
  const isNode = existsSync(file) && openFile(directory).record.cluster !== undefined;
  if (!isLeft || isNode) throw new Error(`${directory} is not empty`);
  for (const name of names) rmSync(join(directory, name), { recursive: true });
}

export async function intoDirectory(
  directory: string,
  copy: LevelStore,
  { index, term }: AppliedState,
): Promise<void> {
  const file = openFile(directory);
  const membership = { ...EMPTY_MEMBERSHIP, voters: [file.record.incarnation] };
  const folder = newStateDirectory(directory);
  const state = await LevelStore.open({ directory: folder, cacheBytes: CACHE_BYTES, mustExist: false });
  try {
    await using records = copy.freeze();
    for await (const page of records.pages()) await state.write(page.map(([key, value]) => ({ key, value })));
    // The starting node creates its log from this, as after a snapshot transfer.
    await state.write([stateMarkWrite({ index, term, data: encodeNodeMark({ membership, isClean: true }) })]);
    await state.flush();
  } finally {
    await state.close();
  }
  adoptStateDirectory(directory, folder);
  file.update({ cluster: newCluster() });
}

function openFile(directory: string): NodeFile {
  return NodeFile.open(new NodeDisk(), directory, { nodeId: undefined, random: secureRandom });
}
