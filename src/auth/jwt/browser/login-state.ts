// The state of a browser login travels encrypted through the provider. So any node can complete the login,
// and unauthenticated requests store nothing.
import { decodeBase64Url, encodeBase64Url, utf8, utf8Text } from "#lib/base/bytes.ts";
import { openAead, sealAead } from "#lib/crypto/aead.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import type { JwtConfig } from "../jwt-config.ts";

/** As long as in Vault. */
const LIFE_SECONDS = 600;
/** The provider decides how long a device login lasts: 30 minutes at Google. */
const MAX_LIFE_SECONDS = 3600;
const PURPOSE = utf8("state of a login by browser");
/** The longest states have a few hundred characters. */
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
  /** Proves that the client that started the login exchanges the code (PKCE, RFC 7636). */
  readonly verifier: string;
  /** Digest of the client's nonce; "": it sent none. */
  readonly clientNonce: string;
  readonly address: string;
  /** Only for device logins. */
  readonly deviceCode?: string;
  /** Only for direct callbacks: the user compares it with the code that the client shows. */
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

/** `undefined`: it has expired, or is not from this mount. @param text as the provider returned it */
export function openState({ stateKey }: JwtConfig, text: string, nowMs: number): LoginState | undefined {
  // The web UI appends the namespace.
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
