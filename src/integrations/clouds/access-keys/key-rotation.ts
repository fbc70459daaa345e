// Carries out what key-ring.ts decides, with the calls of one cloud.
import type { Pause } from "#lib/base/clock.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { type Evidence, type KeyListing, type SortedKeys, sortKeys, surveyOf } from "./key-listing.ts";
import { type AccessKey, afterStep, type KeyIntent, type KeyRing, nextStep } from "./key-ring.ts";

/** The API calls for one user's keys. Disabling or deleting a missing key succeeds. */
export interface UserKeys {
  /** `undefined`: the caller may not list them. */
  list(): Promise<KeyListing | undefined>;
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
export async function changeKeys(keys: UserKeys, change: KeyChange, time: RotationTime): Promise<KeyRing> {
  const { ring, wish } = change;
  const evidence = { survey: wish?.survey ?? ring.survey, sinceMs: wish?.sinceMs ?? time.wallMs() };
  if (wish?.wish === "end") return await endKeys(keys, ring);
  const isLost = wish === undefined && !(ring.current && (await keys.works(ring.current)));
  const makes = (wish?.wish === "rotate" || isLost || ring.survey !== undefined) && !ring.candidate;
  const begun = makes
    ? await makeKey(keys, { ...change, ring: isLost ? {} : ring }, evidence, time.wallMs())
    : ring;
  if (begun.survey) return begun;
  // The new key must be stored, whatever happens next.
  return await takeSteps(keys, begun, time).catch((error: unknown) => {
    if (begun === ring) throw error;
    return begun;
  });
}

async function endKeys(keys: UserKeys, ring: KeyRing): Promise<KeyRing> {
  for (const key of [ring.former, ring.candidate, ring.current]) if (key) await keys.delete(key.id);
  return {};
}

/** @returns the ring with a candidate, or with the survey that must be stored first */
async function makeKey(
  keys: UserKeys,
  change: KeyChange,
  evidence: Evidence,
  madeAtMs: number,
): Promise<KeyRing> {
  const { survey: _, ...ring } = change.ring;
  const { current, former } = ring;
  const listing = await keys.list();
  let surplus: { readonly id: string } | undefined = former;
  if (listing) {
    const sorted = sortKeys(ring, listing, evidence);
    requireRoom(sorted, change);
    if (!evidence.survey) return { ...ring, survey: surveyOf(listing) };
    surplus = sorted.surplus;
  }
  if (surplus) await keys.delete(surplus.id);
  const isKept = former && former.id !== surplus?.id;
  const candidate = { ...(await keys.create()), madeAtMs };
  return { ...(current && { current }), ...(isKept && { former }), candidate };
}

/** @throws RejectedCallError if a key that may be in use would have to be deleted */
function requireRoom({ surplus, unexplained: [unexplained] }: SortedKeys, change: KeyChange): void {
  if (!surplus || surplus.id === change.ring.former?.id) return;
  const spared = unexplained ?? (change.sparesOthers ? surplus : undefined);
  if (spared) {
    throw new RejectedCallError(
      "refused",
      `the user has another access key, ${spared.id}, and cannot have a third one: delete that one first`,
    );
  }
  // No application can have moved to the role's key yet.
  const isFirstKey = change.wish?.wish === "rotate" && !change.ring.current;
  if (isFirstKey && surplus.isActive) {
    throw new RejectedCallError(
      "refused",
      "the user has two active access keys, and cannot have a third one: delete or deactivate one first",
    );
  }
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
