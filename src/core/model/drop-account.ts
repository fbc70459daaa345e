// Drops an account in an external system. An operator or a former leader may have dropped it already.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { type ExternalSecret, KNOWN_AFTER_MS } from "#sdk/logical/effects/leased-secret.ts";
import type { OpenMount } from "./route.ts";

export interface DroppedAccount {
  /** The name of the engine's secret. */
  readonly secret: string;
  readonly internal: JsonObject;
  /** The account may never have been created, so its existence is checked first. */
  readonly mayBeAbsent: boolean;
  /** The time since its creation, if that succeeded. A new account may not have replicated yet. */
  readonly ageMs?: number | undefined;
  /** See `ExternalSecret.revoke`. */
  readonly isLastAttempt?: boolean;
  /** Checked just before the drop, since Coffer may turn out not to own the account. */
  isOurs?(): Promise<boolean>;
}

/** @returns whether it existed @throws RejectedCallError, or another error if there was no response */
export async function dropAccount(
  mount: OpenMount,
  dropped: DroppedAccount,
  externalCall: ExternalCall,
): Promise<boolean> {
  const { internal, mayBeAbsent, isOurs, ageMs = Number.POSITIVE_INFINITY } = dropped;
  const secret = externalSecretOf(mount, dropped.secret);
  const isNew = !mayBeAbsent && ageMs < knownAfterMs(mount, dropped.secret);
  const exists = () => secret.exists(mount.instance, internal, externalCall);
  const absent = (): false => {
    if (isNew) throw new RejectedCallError("not yet known", NOT_YET_KNOWN);
    return false;
  };
  if ((mayBeAbsent || (isNew && !secret.detectsAbsence)) && !(await exists())) return absent();
  if (isOurs && !(await isOurs())) return false;
  let wasThere = false;
  try {
    wasThere =
      (await secret.revoke(mount.instance, internal, externalCall, dropped.isLastAttempt)) !== "absent";
  } catch (error) {
    const mayBeGone = error instanceof RejectedCallError && error.rejection !== "not kept";
    if (!mayBeGone || secret.detectsAbsence || (await exists())) throw error;
  }
  // Several servers may share an address, so a different one may have responded to `exists`.
  return wasThere || absent();
}

const NOT_YET_KNOWN =
  "the server does not have the newly created account: it may not have replicated yet, so revocation will be retried";

/** How long after its creation an account may be unknown to some servers. */
export function knownAfterMs(mount: OpenMount, secret: string): number {
  return externalSecretOf(mount, secret).knownAfterMs ?? KNOWN_AFTER_MS;
}

export function turnOf(mount: OpenMount, secret: string, internal: JsonObject): string | undefined {
  return externalSecretOf(mount, secret).turnOf?.(internal);
}

export function mayBeSlow(mount: OpenMount, secret: string): boolean {
  return externalSecretOf(mount, secret).mayBeSlow === true;
}

export function externalSecretOf({ engine }: OpenMount, wanted: string): ExternalSecret<unknown> {
  const secret = engine.secrets?.find(({ name }) => name === wanted);
  if (secret?.isExternal) return secret;
  throw new RejectedCallError("refused", `the engine ${engine.type} has no secret type "${wanted}"`);
}
