// The access keys of a cloud user, who can have two. Rotation causes no outage: a new key is created and
// served once it works; the old one stays active for a while, is disabled, and is deleted later.
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";

export interface AccessKey {
  readonly id: string;
  readonly secret: string;
  readonly madeAtMs: number;
}

/**
 * The keys that a user had. Stored before a key is created: a rotation deletes no key that has appeared
 * since.
 */
export interface KeySurvey {
  readonly keyIds: readonly string[];
  /** By the cloud's clock. */
  readonly atMs: number;
}

/** The stored form. */
export interface KeyRing {
  /** The key that clients get. */
  readonly current?: AccessKey;
  /** Created, but not yet accepted by the cloud, which takes a few seconds. */
  readonly candidate?: AccessKey;
  /** The one before `current`. */
  readonly former?: { readonly id: string; readonly replacedAtMs: number; readonly disabledAtMs?: number };
  /** Set while a rotation is about to create its key. */
  readonly survey?: KeySurvey;
}

/** The goal of a change. Stored before any call, so that it can be completed after a crash. */
export interface KeyIntent {
  /** `tend`: whatever is due. */
  readonly wish: "rotate" | "tend" | "end";
  readonly sinceMs: number;
  /** Distinguishes this intent from earlier ones. */
  readonly id: string;
  /** Requests store it here, so that they can create the key before they respond. */
  readonly survey?: KeySurvey;
}

export function secretOf(value: KeyRing | KeyIntent): Secret {
  return Secret.ofText(JSON.stringify(value));
}

/** `undefined`: there are no keys yet. */
export function ringOf(secret: Secret | undefined): KeyRing {
  return secret ? JSON.parse(utf8Text(secret.reveal())) : {};
}

/** `undefined`: a restored snapshot needs its own ring reinstated. */
export function wishOf(secret: Secret): KeyIntent | undefined {
  const value = JSON.parse(utf8Text(secret.reveal()));
  return "wish" in value ? value : undefined;
}

export interface KeyStep {
  readonly kind: "confirm" | "disable" | "delete";
  readonly id: string;
  readonly atMs: number;
}

/** The next step for the existing keys. @param overlapMs how long an old key stays active, then disabled */
export function nextStep({ candidate, former }: KeyRing, overlapMs: number): KeyStep | undefined {
  if (candidate) return { kind: "confirm", id: candidate.id, atMs: candidate.madeAtMs };
  if (!former) return undefined;
  const { id, replacedAtMs, disabledAtMs } = former;
  return disabledAtMs === undefined
    ? { kind: "disable", id, atMs: replacedAtMs + overlapMs }
    : { kind: "delete", id, atMs: disabledAtMs + overlapMs };
}

export function afterStep(ring: KeyRing, { kind }: KeyStep, nowMs: number): KeyRing {
  const { current, candidate, former } = ring;
  if (kind === "confirm" && candidate) {
    return { current: candidate, ...(current && { former: { id: current.id, replacedAtMs: nowMs } }) };
  }
  if (kind === "disable" && former) return { ...ring, former: { ...former, disabledAtMs: nowMs } };
  const { former: _, ...rest } = ring;
  return rest;
}
