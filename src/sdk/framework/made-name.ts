// Names of accounts as the usual templates of Coffer and Vault make them: `v-token-reader-4kX0…-1766561000`.
// Each server cuts them at another length, so only a part of what is random may be left, and no time.
const MADE = /^v[-_].*[-_][a-z0-9]{8,24}(?:[-_]\d{10})?$/i;

export function isMadeName(name: string): boolean {
  return MADE.test(name);
}
