// Address validation and cache headers for issuers of identity tokens.

/** Scheme, host and optional port. */
const ISSUER = /^https?:\/\/[^/?#@\s]+$/;
const LONGEST_SECONDS = 3600;

export function isIssuer(address: string): boolean {
  return ISSUER.test(address);
}

/** Lets clients verify many tokens with one cached response. */
export function mayKeep(seconds: number): Record<string, string> {
  return { "Cache-Control": `max-age=${Math.min(seconds, LONGEST_SECONDS)}` };
}
