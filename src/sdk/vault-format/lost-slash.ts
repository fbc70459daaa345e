// Storage backends that treat keys as paths drop a trailing slash, but it is part of the record's AAD.
const WITH_SLASH = /\/oidc_tokens\/config$/;

/** Restores the key that Vault used. */
export function withLostSlash(key: string): string {
  return WITH_SLASH.test(key) ? `${key}/` : key;
}
