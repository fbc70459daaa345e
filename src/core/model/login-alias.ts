// Many clients can share one entity alias, and each login overwrites its metadata. A token therefore records
// what its own login reported, and its templates read that record.
import type { LoginAlias } from "#sdk/logical/delegator.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { TokenEntry } from "../state/token-entry.ts";

export function reportedAlias(mountAccessor: string, { alias, settings }: AuthGrant): LoginAlias {
  const { aliasMetadata: customMetadata = {} } = settings;
  const hasCustom = Object.keys(customMetadata).length > 0;
  return { mountAccessor, metadata: alias.metadata, ...(hasCustom && { customMetadata }) };
}

/**
 * `undefined`: the token's templates read the stored alias. An AppRole login of an earlier release or another
 * server has no record, but gave its token and its alias the same metadata.
 */
export function loginAliasOf({ loginAlias, login, metadata }: TokenEntry): LoginAlias | undefined {
  if (loginAlias || !login?.mountAccessor.startsWith("auth_approle_")) return loginAlias;
  return { mountAccessor: login.mountAccessor, metadata: metadata ?? {} };
}
