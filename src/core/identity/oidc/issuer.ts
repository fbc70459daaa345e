// What issuers of identity tokens share: the form of their address, and how long clients may cache.

/** A scheme and a host, with a port or without. */
const ISSUER = /^https?:\/\/[^/?#@\s]+$/;
const LONGEST_SECONDS = 3600;

export function isIssuer(address: string): boolean {
  return ISSUER.test(address);
}

/** Lets clients verify many tokens with one cached response. */
export function mayKeep(seconds: number): Record<string, string> {
  return { "Cache-Control": `max-age=${Math.min(seconds, LONGEST_SECONDS)}` };
}
