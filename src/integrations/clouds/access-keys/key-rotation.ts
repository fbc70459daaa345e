// Carries out what key-ring.ts decides, with the calls of one cloud.
import type { Pause } from "#lib/base/clock.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import {
  type AccessKey,
  afterStep,
  type KeyIntent,
  type KeyRing,
  keysInTheWay,
  type ListedKey,
  nextStep,
} from "./key-ring.ts";

/** The API calls for one user's keys. Disabling or deleting a missing key succeeds. */
export interface UserKeys {
  /** `undefined`: the caller may not list them. */
  list(): Promise<readonly ListedKey[] | undefined>;
  create(): Promise<Omit<AccessKey, "madeAtMs">>;
  /** Does nothing where only deleting is allowed. */
  disable(id: string): Promise<void>;
  delete(id: string): Promise<void>;
  /** Whether the cloud accepts a call that is signed with it. */
  works(key: AccessKey): Promise<boolean>;
}

export interface RotationTime {
  readonly wallMs: () => number;
  readonly remainingMs: () => number;
  readonly pause: Pause;
  readonly signal: AbortSignal;
  readonly overlapMs: number;
}

export interface KeyChange {
  readonly ring: KeyRing;
  /** `undefined`: only ensures that the current key works, and replaces it if not. */
  readonly wish: KeyIntent | undefined;
  /** Keys created outside Coffer are in use, and never deleted to make room. */
  readonly sparesOthers?: boolean;
}

/** Log time and wall-clock time differ a little. */
export const EARLY_MS = 1000;
const ASK_AGAIN_MS = 1000;
/** Time that an external call reserves for its last requests. */
const SPARE_MS = 8000;

/** Advances the keys toward the intent. @throws RejectedCallError for a new key, and as the calls do */
export async function changeKeys(
  keys: UserKeys,
  { ring, wish, sparesOthers = false }: KeyChange,
  time: RotationTime,
): Promise<KeyRing> {
  if (wish?.wish === "end") return await endKeys(keys, ring);
  const isLost = wish === undefined && !(ring.current && (await keys.works(ring.current)));
  const makes = (wish?.wish === "rotate" || isLost) && !ring.candidate;
  const begun = makes
    ? await makeKey(keys, isLost ? {} : ring, {
        sinceMs: wish?.sinceMs ?? time.wallMs(),
        madeAtMs: time.wallMs(),
        sparesOthers,
      })
    : ring;
  // The new key must be stored, whatever happens next.
  return await takeSteps(keys, begun, time).catch((error: unknown) => {
    if (begun === ring) throw error;
    return begun;
  });
}

async function endKeys(keys: UserKeys, { current, candidate, former }: KeyRing): Promise<KeyRing> {
  for (const key of [former, candidate, current]) if (key) await keys.delete(key.id);
  return {};
}

async function makeKey(
  keys: UserKeys,
  ring: KeyRing,
  { sinceMs, madeAtMs, sparesOthers }: { sinceMs: number; madeAtMs: number; sparesOthers: boolean },
): Promise<KeyRing> {
  const { current, former } = ring;
  const listed = await keys.list();
  const known = former ? [{ id: former.id, isOthers: false }] : [];
  const inTheWay = listed ? keysInTheWay(ring, listed, sinceMs) : known;
  const spared = sparesOthers && inTheWay.find(({ isOthers }) => isOthers);
  if (spared) {
    throw new RejectedCallError(
      "refused",
      `the user has another access key, ${spared.id}, and cannot have a third one: delete that one first`,
    );
  }
  for (const { id } of inTheWay) await keys.delete(id);
  const isKept = former && !inTheWay.some(({ id }) => id === former.id);
  const candidate = { ...(await keys.create()), madeAtMs };
  return { ...(current && { current }), ...(isKept && { former }), candidate };
}

async function takeSteps(keys: UserKeys, begun: KeyRing, time: RotationTime): Promise<KeyRing> {
  let ring = begun;
  for (;;) {
    const step = nextStep(ring, time.overlapMs);
    if (!step || (step.kind !== "confirm" && step.atMs > time.wallMs() + EARLY_MS)) return ring;
    if (step.kind === "disable") await keys.disable(step.id);
    else if (step.kind === "delete") await keys.delete(step.id);
    else if (ring.candidate) await untilItWorks(keys, ring.candidate, time);
    ring = afterStep(ring, step, time.wallMs());
  }
}

async function untilItWorks(keys: UserKeys, key: AccessKey, time: RotationTime): Promise<void> {
  while (!(await keys.works(key))) {
    if (time.remainingMs() < SPARE_MS) {
      throw new RejectedCallError("refused", `the new access key ${key.id} is not accepted yet`);
    }
    await time.pause(ASK_AGAIN_MS, time.signal);
  }
}
