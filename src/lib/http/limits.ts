// Limits of every request, checked before anything is allocated for it.

/** Vault's own limit of a storage key: a longer path is a mistake or an attack (CVE-2021-45042). */
export const MAX_PATH_BYTES = 32_768;
/** Enough for the longest path with its escapes and every other header. */
export const MAX_HEADER_BYTES = 65_536;
export const MAX_HEADERS = 256;
