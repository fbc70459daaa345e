// Account names from Coffer's and Vault's default templates: `v-token-reader-4kX0…-1766561000`. Servers
// truncate them differently, so the timestamp and some of the random part may be missing.
const MADE = /^v[-_].*[-_](?:[a-z0-9]{8,24}(?:[-_]\d{10})?|[a-z0-9]{20}[-_]\d{0,9})$/i;

export function isGeneratedName(name: string): boolean {
  return MADE.test(name);
}
