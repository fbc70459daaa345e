// The access keys of one user at a cloud, which lets him have two of them and makes them itself. They are
// replaced without an outage: a new key is made, and handed out once it works; the old one goes on working
// for a while, is disabled, and deleted later.
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";

export interface AccessKey {
  readonly id: string;
  readonly secret: string;
  readonly madeAtMs: number;
}

/** As it is stored. */
export interface KeyRing {
  /** Handed out. */
  readonly current?: AccessKey;
  /** Made, but the cloud has not accepted it yet: new keys need some seconds. */
  readonly candidate?: AccessKey;
  /** The one before `current`. */
  readonly former?: { readonly id: string; readonly replacedAtMs: number; readonly disabledAtMs?: number };
}

/** What a change is to reach. Stored before anything is sent, so that it can be ended after a crash. */
export interface KeyIntent {
  /** `tend`: whatever is due. */
  readonly wish: "rotate" | "tend" | "end";
  readonly sinceMs: number;
  /** Tells this wish from earlier ones. */
  readonly id: string;
}

export function secretOf(value: KeyRing | KeyIntent): Secret {
  return Secret.ofText(JSON.stringify(value));
}

/** `undefined`: there are no keys yet. */
export function ringOf(secret: Secret | undefined): KeyRing {
  return secret ? JSON.parse(utf8Text(secret.reveal())) : {};
}

/** `undefined`: a restored snapshot asks that its own ring holds again. */
export function wishOf(secret: Secret): KeyIntent | undefined {
  const value = JSON.parse(utf8Text(secret.reveal()));
  return "wish" in value ? value : undefined;
}

export interface KeyStep {
  readonly kind: "confirm" | "disable" | "delete";
  readonly id: string;
  readonly atMs: number;
}

/** What to do next with the keys there are. @param overlapMs how long an old key works, and is kept then */
export function nextStep({ candidate, former }: KeyRing, overlapMs: number): KeyStep | undefined {
  if (candidate) return { kind: "confirm", id: candidate.id, atMs: candidate.madeAtMs };
  if (!former) return undefined;
  const { id, replacedAtMs, disabledAtMs } = former;
  return disabledAtMs === undefined
    ? { kind: "disable", id, atMs: replacedAtMs + overlapMs }
    : { kind: "delete", id, atMs: disabledAtMs + overlapMs };
}

/** The ring after a step. */
export function afterStep(ring: KeyRing, { kind }: KeyStep, nowMs: number): KeyRing {
  const { current, candidate, former } = ring;
  if (kind === "confirm" && candidate) {
    return { current: candidate, ...(current && { former: { id: current.id, replacedAtMs: nowMs } }) };
  }
  if (kind === "disable" && former) return { ...ring, former: { ...former, disabledAtMs: nowMs } };
  const { former: _, ...rest } = ring;
  return rest;
}

/** A key as the cloud lists it. */
export interface ListedKey {
  readonly id: string;
  readonly isActive: boolean;
  readonly madeAtMs: number;
}

const MAX_KEYS = 2;

export interface KeyInTheWay {
  readonly id: string;
  /** Somebody else has made it, and may use it. */
  readonly isOthers: boolean;
}

/**
 * The keys that are deleted before another is made: those of attempts whose answers were lost, since nobody
 * knows their secrets, and where the cloud allows no third one, the key missed least. Never the current one.
 */
export function keysInTheWay(
  { current, former }: KeyRing,
  listed: readonly ListedKey[],
  sinceMs: number,
): KeyInTheWay[] {
  const others = listed.filter(({ id }) => id !== current?.id);
  const lost = others.filter(({ id, madeAtMs }) => id !== former?.id && madeAtMs >= sinceMs);
  const left = others.filter((key) => !lost.includes(key));
  const rank = ({ id, isActive, madeAtMs }: ListedKey) => [id !== former?.id, isActive, madeAtMs].map(Number);
  left.sort((a, b) => compared(rank(a), rank(b)));
  const tooMany = listed.length - lost.length - (MAX_KEYS - 1);
  return [
    ...lost.map(({ id }) => ({ id, isOthers: false })),
    ...left.slice(0, Math.max(0, tooMany)).map(({ id }) => ({ id, isOthers: id !== former?.id })),
  ];
}

function compared(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((value, index) => value !== b[index]);
  return at < 0 ? 0 : (a[at] ?? 0) - (b[at] ?? 0);
}
