// The access token with which an application reads a user's claims. Only the userinfo endpoint accepts it.

import type { Barrier } from "#core/barrier/barrier.ts";
import { decodeBase64Url, encodeBase64Url, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { LoginAlias } from "#sdk/logical/delegator.ts";
import type { Request } from "#sdk/logical/request.ts";

/** The prefix of batch tokens, which secret scanners recognize. */
const PREFIX = "hvb.";
/** Associated data, so that nothing else that the barrier has encrypted passes for such a token. */
const PURPOSE = "identity/oidc/access-token/1";
const MAX_LETTERS = 8192;

export interface AccessToken {
  readonly provider: string;
  readonly clientId: string;
  readonly entityId: string;
  readonly loginAlias: LoginAlias | undefined;
  readonly endsAtMs: number;
  readonly scopes: readonly string[];
}

export function encodeAccessToken(barrier: Pick<Barrier, "encrypt">, token: AccessToken): string {
  const { provider, clientId, entityId, endsAtMs, scopes, loginAlias } = token;
  // Earlier releases take a last entry that is no string for an unknown scope.
  const rest = loginAlias ? [...scopes, loginAlias] : scopes;
  const content = JSON.stringify([provider, clientId, entityId, endsAtMs, ...rest]);
  return PREFIX + encodeBase64Url(barrier.encrypt(PURPOSE, utf8(content)));
}

/** @returns `undefined` unless this cluster issued it */
export function decodeAccessToken(
  barrier: Pick<Barrier, "tryDecrypt">,
  sent: Request["token"],
): AccessToken | undefined {
  if (!sent || sent.length > MAX_LETTERS) return undefined;
  const text = Buffer.from(sent.reveal()).toString("latin1");
  const sealed = text.startsWith(PREFIX) ? decodeBase64Url(text.slice(PREFIX.length)) : undefined;
  const content = sealed && barrier.tryDecrypt(PURPOSE, sealed);
  if (!content) return undefined;
  const [provider, clientId, entityId, endsAtMs, ...scopes] = JSON.parse(utf8Text(content));
  const loginAlias = typeof scopes.at(-1) === "object" ? scopes.pop() : undefined;
  return { provider, clientId, entityId, loginAlias, endsAtMs, scopes };
}
