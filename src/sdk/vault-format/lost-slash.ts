// Storages that treat keys as paths lose the slash at the end of a key. It belongs to the associated data of
// the encrypted record.
const WITH_SLASH = /\/oidc_tokens\/config$/;

/** The key as the Vault has it. */
export function withLostSlash(key: string): string {
  return WITH_SLASH.test(key) ? `${key}/` : key;
}
