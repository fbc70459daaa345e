// The state of a login by browser travels through the provider and back, encrypted. So any node can finish
// what another one has begun, and questions of strangers, which need no token, store nothing.
import { decodeBase64Url, encodeBase64Url, utf8, utf8Text } from "#lib/base/bytes.ts";
import { openAead, sealAead } from "#lib/crypto/aead.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import type { JwtConfig } from "../jwt-config.ts";

/** As long as in Vault. */
const LIFE_SECONDS = 600;
/** Of a login by device, which lasts as long as the provider lets it: 30 minutes at Google. */
const MAX_LIFE_SECONDS = 3600;
const PURPOSE = utf8("state of a login by browser");
/** A provider's longest states are some hundred letters. */
const MAX_LENGTH = 8192;

export interface LoginState {
  /** Names the login's progress in storage. */
  readonly id: string;
  /** Log time. */
  readonly untilMs: number;
  readonly role: string;
  readonly redirectUri: string;
  /** In the id token (OpenID Connect Core §3.1.2.1). */
  readonly nonce: string;
  /** Proves that the exchange comes from who began the login (PKCE, RFC 7636). */
  readonly verifier: string;
  /** Digest of what the client proves itself with; "": it named nothing. */
  readonly clientNonce: string;
  readonly address: string;
  /** Of a login by device. */
  readonly deviceCode?: string;
  /** Of a direct callback: the user compares it with what the client shows. */
  readonly userCode?: string;
}

type Begun = Pick<LoginState, "role" | "redirectUri" | "address" | "deviceCode" | "userCode"> & {
  /** As the client gave it. */
  readonly clientNonce: string;
};

export function newLogin(
  { clientNonce, ...begun }: Begun,
  nowMs: number,
  lifeSeconds = LIFE_SECONDS,
): LoginState {
  const random = (bytes: number) => encodeBase64Url(randomBytes(bytes));
  return {
    ...begun,
    id: random(16),
    untilMs: nowMs + Math.min(lifeSeconds, MAX_LIFE_SECONDS) * 1000,
    nonce: random(16),
    verifier: random(32),
    clientNonce: digestOf(clientNonce),
  };
}

export function sealState({ stateKey }: JwtConfig, state: LoginState): string {
  return encodeBase64Url(sealAead(keyOf(stateKey), utf8(JSON.stringify(state)), PURPOSE));
}

/** `undefined`: this mount has not made it, or its time is over. @param text as the provider gave it back */
export function openState({ stateKey }: JwtConfig, text: string, nowMs: number): LoginState | undefined {
  // The web page of a login leaves the namespace in it.
  const [sealed = ""] = text.split(",ns=");
  const bytes = sealed.length > MAX_LENGTH || stateKey === "" ? undefined : decodeBase64Url(sealed);
  const opened = bytes && openAead(keyOf(stateKey), bytes, PURPOSE);
  if (!opened) return undefined;
  const state = JSON.parse(utf8Text(opened)) as LoginState;
  return state.untilMs > nowMs ? state : undefined;
}

export function isClientOf({ clientNonce }: LoginState, given: string): boolean {
  return clientNonce === "" || clientNonce === digestOf(given);
}

function digestOf(nonce: string): string {
  return nonce === "" ? "" : sha256Text(utf8(nonce));
}

function keyOf(stateKey: string) {
  return { cipher: "aes-256-gcm", bytes: decodeBase64Url(stateKey) ?? new Uint8Array() } as const;
}
