// Checks where a provider may redirect the browser after a login.
import { withinHostLimits } from "#lib/base/international-hosts.ts";
import { LOOPBACK } from "./web-address.ts";

/** The URI to use; `undefined`: not allowed. OpenBao's client doubles the slash after the mount. */
export function allowedRedirect(wanted: string, allowed: readonly string[]): string | undefined {
  const tidy = wanted.replace(/(?<!:)\/{2,}/g, "/");
  return [wanted, tidy].find((uri) => isAllowedRedirect(uri, allowed));
}

/** Ignores the port on loopback, where clients listen on any free one (RFC 8252 §7.3). */
export function isAllowedRedirect(uri: string, allowed: readonly string[]): boolean {
  if (!URL.canParse(uri)) return false;
  if (!LOOPBACK.includes(new URL(uri).hostname)) return allowed.includes(uri);
  const wanted = withoutPort(uri);
  return withinHostLimits(allowed).some((one) => URL.canParse(one) && withoutPort(one) === wanted);
}

function withoutPort(uri: string): string {
  const url = new URL(uri);
  url.port = "";
  return url.href;
}

/** The mount path, such as `oidc`, of a redirect to this server's API. */
export function mountOfRedirect(uri: string): string | undefined {
  const path = URL.canParse(uri) ? new URL(uri).pathname : "";
  return /^\/v1\/auth\/(.+)\/oidc\/callback$/.exec(path)?.[1];
}
