import { randomBytes } from "#lib/crypto/secure-random.ts";
import { type KeySetPlace, SIGNATURE_ALGORITHMS } from "#sdk/framework/jwt/key-set.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface JwtConfig {
  publicKeys: readonly string[];
  /** "" when there are public keys or a discovery address. */
  jwksUrl: string;
  jwksCaPem: string;
  /** Several providers in place of one. Absent: none. */
  jwksPairs?: readonly KeySetPlace[];
  /** Empty: all safe algorithms. */
  algorithms: readonly string[];
  boundIssuer: string;
  defaultRole: string;
  /** The base of `.well-known/openid-configuration`. "": no discovery. */
  discoveryUrl: string;
  discoveryCaPem: string;
  /** "": logins by browser are off. */
  clientId: string;
  clientSecret: string;
  responseMode: "" | "query" | "form_post";
  responseTypes: readonly ResponseType[];
  isNamespaceInState: boolean;
  /** The provider whose additions to OpenID Connect are used. Absent: none. */
  providerName?: "azure";
  /** Base64url. Encrypts the state of browser logins. */
  stateKey: string;
}

export type ResponseType = "code" | "id_token";

const STATE_KEY_BYTES = 32;

const WITHOUT_DISCOVERY = {
  discoveryUrl: "",
  discoveryCaPem: "",
  clientId: "",
  clientSecret: "",
  responseMode: "",
  responseTypes: [],
  isNamespaceInState: true,
  stateKey: "",
} as const;

export const configRecord = shared(
  jsonRecord<JwtConfig>("jwt-config", 2, {
    oldest: 1,
    defaults: WITHOUT_DISCOVERY,
  }),
);
export const CONFIG_KEY = "config";

export function readConfig(storage: ReadStorageView): JwtConfig | undefined {
  return storage.read(configRecord, CONFIG_KEY);
}

export function newStateKey(): string {
  return Buffer.from(randomBytes(STATE_KEY_BYTES)).toString("base64url");
}

export function algorithmsOf({ algorithms }: JwtConfig): readonly string[] {
  return algorithms.length > 0 ? algorithms : SIGNATURE_ALGORITHMS;
}
