import { withoutLastSlashes } from "#lib/base/slashes.ts";

/** The address without a trailing slash. `undefined`: `host` is invalid. */
export function apiAddress(host: string): string | undefined {
  const url = host.includes("://") ? host : `https://${host}`;
  if (!URL.canParse(url)) return undefined;
  const { protocol, username, password, search, hash, href } = new URL(url);
  const isPlain = username === "" && password === "" && search === "" && hash === "";
  return isPlain && /^https?:$/.test(protocol) ? withoutLastSlashes(href) : undefined;
}
