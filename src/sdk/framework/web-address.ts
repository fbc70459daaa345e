export const LOOPBACK: readonly string[] = ["localhost", "127.0.0.1", "[::1]"];

/** Whether a setting is an absolute http or https URL. */
export function isWebAddress(url: string): boolean {
  return /^https?:\/\//i.test(url) && URL.canParse(url);
}

/** @param endpoint defaults to `https://` without a scheme, as in the cloud providers' tools */
export function addressOf(endpoint: string): string {
  return endpoint.includes("://") ? endpoint : `https://${endpoint}`;
}

/** Allows plain http only for this machine: elsewhere traffic could be read or responses forged. */
export function isSafeAddress(url: string): boolean {
  if (!isWebAddress(url)) return false;
  const { protocol, hostname } = new URL(url);
  return protocol === "https:" || LOOPBACK.includes(hostname);
}
