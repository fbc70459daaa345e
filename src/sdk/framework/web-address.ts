// Addresses of web servers in settings.

export const LOOPBACK: readonly string[] = ["localhost", "127.0.0.1", "[::1]"];

/** Whether a setting is the whole address of a web server, http or https. */
export function isWebAddress(url: string): boolean {
  return /^https?:\/\//i.test(url) && URL.canParse(url);
}

/** @param endpoint as operators write it: without a scheme it is `https://`, as for the clouds' own tools */
export function addressOf(endpoint: string): string {
  return endpoint.includes("://") ? endpoint : `https://${endpoint}`;
}

/** Plain http is for servers of this machine alone: others could read what is sent, or answer. */
export function isSafeAddress(url: string): boolean {
  if (!isWebAddress(url)) return false;
  const { protocol, hostname } = new URL(url);
  return protocol === "https:" || LOOPBACK.includes(hostname);
}
