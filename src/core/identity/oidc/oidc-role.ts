// Roles of identity tokens: their audience, and the key that signs them.
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface OidcRole {
  readonly key: string;
  /** The audience of the tokens. */
  readonly clientId: string;
  /** Additional claims; "": none. */
  readonly template: string;
  readonly ttlSeconds: number;
}

export const roleRecord = jsonRecord<OidcRole>("identity-oidc-role", 1);
export const ROLES = "oidc/role/";

export function readRole(storage: ReadStorageView, name: string): OidcRole | undefined {
  return storage.read(roleRecord, ROLES + name);
}
