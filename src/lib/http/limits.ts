// Limits of every request, checked before anything is allocated for it.

/** Vault's own limit of a storage key: a longer path is a mistake or an attack (CVE-2021-45042). */
export const MAX_PATH_BYTES = 32_768;
/** Enough for the longest path with its escapes and every other header. */
export const MAX_HEADER_BYTES = 65_536;
export const MAX_HEADERS = 256;
/** Per listener and planned thread. Further connections are closed unread. */
export const MAX_CONNECTIONS = 16_384;
/**
 * Bytes that a client may send before they are acknowledged, per stream and per connection. With the default
 * of 64 KiB (RFC 9113 §6.9.2) a snapshot over a round trip of 60 ms would arrive at 1 MB/s.
 */
export const WINDOW_BYTES = 1024 * 1024;
