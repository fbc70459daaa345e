// An authorization code (RFC 6749 §4.1.2), which an application exchanges for tokens. Stored as a digest.

import { utf8 } from "#lib/base/bytes.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { removeExpired } from "#sdk/framework/remove-over.ts";
import type { LoginAlias } from "#sdk/logical/delegator.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import type { Challenge } from "./code-challenge.ts";

export interface Authorization {
  readonly provider: string;
  readonly clientId: string;
  readonly redirectUri: string;
  readonly entityId: string;
  /** Of the token that authorized it. */
  readonly loginAlias?: LoginAlias;
  /** Without openid. */
  readonly scopes: readonly string[];
  /** "": none was sent. */
  readonly nonce: string;
  /** When the user logged in, if the application requested it. */
  readonly authTimeSeconds?: number;
  readonly challenge?: Challenge;
}

interface StoredCode extends Authorization {
  readonly endsAtMs: number;
}

const codeRecord = jsonRecord<StoredCode>("identity-oidc-code", 1);
const CODES = "oidc/code/";
const LIFE_MS = 5 * 60_000;

function keyOf(code: string): string {
  return CODES + sha256Text(utf8(code));
}

export function issueCode(storage: StorageView, authorization: Authorization): string {
  const code = randomBase62(32);
  storage.write(codeRecord, keyOf(code), { ...authorization, endsAtMs: storage.nowMs + LIFE_MS });
  return code;
}

/** A code can be tried once, even if the exchange fails. @returns `undefined`: unknown, used or too old */
export function redeemCode(storage: StorageView, code: string): Authorization | undefined {
  const stored = storage.read(codeRecord, keyOf(code));
  if (!stored) return undefined;
  storage.delete(keyOf(code));
  return stored.endsAtMs > storage.nowMs ? stored : undefined;
}

/** Removes expired codes. @returns where to continue; `undefined`: done */
export function removeOldCodes(storage: StorageView, after: string | undefined): Promise<string | undefined> {
  const step = { folder: CODES, record: codeRecord, after };
  return removeExpired(storage, step, ({ endsAtMs }) => endsAtMs <= storage.nowMs);
}
