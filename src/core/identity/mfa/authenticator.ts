// The TOTP secret of a user's authenticator app. Each code is valid once, and wrong codes block for a growing
// time. Both facts are stored, so a leader change resets nothing (CVE-2025-6015).
import { backoffMs } from "#lib/base/backoff.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { type CodeSettings, stepsOfCode, withUsed } from "#sdk/framework/totp/one-time-code.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { Transaction } from "../../state/transaction.ts";
import type { TotpMethod } from "./factor-settings.ts";

interface Authenticator {
  /** In base64. */
  readonly secret: string;
  /** What the app was set up with; the method may have changed since. Earlier releases do not store it. */
  readonly settings?: CodeSettings;
  readonly usedSteps: readonly number[];
  /** Wrong codes since the last correct one. */
  readonly failures: number;
  readonly blockedUntilMs: number;
}

const authenticatorRecord = jsonRecord<Authenticator>("authenticator", 1);
const MAX_BLOCK_MS = 3_600_000;

/** An entity, and the ids of those merged into it: their authenticators stay valid. */
export interface AuthenticatorOwner {
  readonly entityId: string;
  readonly formerIds: readonly string[];
}

export type CodeVerdict = "right" | "wrong" | { readonly waitSeconds: number };

export class Authenticators {
  readonly #transaction: Transaction;
  readonly #namespace: string;

  constructor(transaction: Transaction, namespace: string) {
    this.#transaction = transaction;
    this.#namespace = namespace;
  }

  has(user: AuthenticatorOwner, methodId: string): boolean {
    return this.#find(user, methodId) !== undefined;
  }

  /** @returns the new secret */
  enrol({ entityId }: AuthenticatorOwner, method: TotpMethod): Uint8Array {
    const secret = randomBytes(method.keyBytes);
    this.put(entityId, method.id, secret, method);
    return secret;
  }

  /** Stores a secret that is already in the user's app. */
  put(
    entityId: string,
    methodId: string,
    secret: Uint8Array,
    { algorithm, digits, periodSeconds }: CodeSettings,
  ): void {
    const settings = { algorithm, digits, periodSeconds };
    const first = { secret: encodeBase64(secret), settings, usedSteps: [], failures: 0, blockedUntilMs: 0 };
    this.#transaction.write(authenticatorRecord, this.#keyOf(entityId, methodId), first);
  }

  remove({ entityId, formerIds }: AuthenticatorOwner, methodId: string): void {
    for (const id of [entityId, ...formerIds]) {
      const key = this.#keyOf(id, methodId);
      if (this.#transaction.has(key)) this.#transaction.delete(key);
    }
  }

  /** Records the outcome, which must be committed even if the login fails. */
  check(user: AuthenticatorOwner, method: TotpMethod, code: string, nowMs: number): CodeVerdict {
    const found = this.#find(user, method.id);
    if (!found) return "wrong";
    const { key, authenticator } = found;
    const { secret, usedSteps, failures, blockedUntilMs } = authenticator;
    if (blockedUntilMs > nowMs) return { waitSeconds: Math.ceil((blockedUntilMs - nowMs) / 1000) };
    const settings = { ...method, ...authenticator.settings };
    // Digits only: the same code with a space would otherwise count as a new, unused one (CVE-2025-6014).
    const isCode = /^[0-9]+$/.test(code) && code.length === settings.digits;
    const steps = isCode ? stepsOfCode(decodeBase64(secret) ?? new Uint8Array(), code, settings, nowMs) : [];
    if (steps.length > 0 && !steps.some((step) => usedSteps.includes(step))) {
      const used = {
        ...authenticator,
        usedSteps: withUsed(usedSteps, steps),
        failures: 0,
        blockedUntilMs: 0,
      };
      this.#transaction.write(authenticatorRecord, key, used);
      return "right";
    }
    const blockMs = blockAfter(failures + 1, method);
    this.#transaction.write(authenticatorRecord, key, {
      ...authenticator,
      failures: failures + 1,
      blockedUntilMs: blockMs === 0 ? 0 : nowMs + blockMs,
    });
    return "wrong";
  }

  #find(
    { entityId, formerIds }: AuthenticatorOwner,
    methodId: string,
  ): { key: string; authenticator: Authenticator } | undefined {
    for (const id of [entityId, ...formerIds]) {
      const key = this.#keyOf(id, methodId);
      const authenticator = this.#transaction.read(authenticatorRecord, key);
      if (authenticator) return { key, authenticator };
    }
    return undefined;
  }

  #keyOf(entityId: string, methodId: string): string {
    return storageKey("factor", this.#namespace, `authenticator/${entityId}/${methodId}`);
  }
}

/** One period after the first `maxAttempts` failures, then twice as long each time. */
function blockAfter(failures: number, { maxAttempts, periodSeconds }: TotpMethod): number {
  if (failures % maxAttempts !== 0) return 0;
  return backoffMs(failures / maxAttempts, { firstMs: periodSeconds * 1000, maxMs: MAX_BLOCK_MS });
}
