// Decides which requests use a proxy, by Go's rules (https://pkg.go.dev/golang.org/x/net/http/httpproxy),
// which users write NO_PROXY for. A token must not reach an excluded proxy.
import { isIP } from "node:net";
import { domainToASCII } from "node:url";
import { addressList, parseCidr } from "#lib/address/cidr.ts";
import { withoutBrackets } from "#lib/base/host-port.ts";
import type { ProxySettings } from "./proxy-settings.ts";
import type { ServerAddress } from "./server-address.ts";

/** The proxy's address, or `undefined` for a direct connection. @throws Error if it is unusable */
export function proxyFor(address: ServerAddress, settings: ProxySettings): string | undefined {
  const proxy = settings[address.scheme];
  if (proxy === undefined || proxy === "" || address.socketPath !== undefined) return undefined;
  if (settings.except !== undefined && isExcepted(address, settings.except)) return undefined;
  const url = proxy.includes("://") ? proxy : `http://${proxy}`;
  if (URL.canParse(url) && /^https?:\/\//i.test(url)) return url;
  const scheme = /^\w+(?=:\/\/)/.exec(url)?.[0] ?? "http";
  throw new Error(`the proxy's address (${scheme}://…) is not valid: write it as http://host:port`);
}

/** An invalid proxy counts, so that its error is reported if a request needs it. */
export function hasProxy(address: ServerAddress, settings: ProxySettings): boolean {
  try {
    return proxyFor(address, settings) !== undefined;
  } catch {
    return true;
  }
}

function isExcepted({ host, port }: ServerAddress, list: string): boolean {
  const name = host.toLowerCase();
  if (name === "localhost" || isInNetwork(name, "127.0.0.0/8") || name === "::1") return true;
  return list.split(",").some((entry) => matches(entry.trim().toLowerCase(), name, port));
}

/** @param entry `*`, a network `10.0.0.0/8`, or an IP address or domain, which may end in `:port` */
function matches(entry: string, host: string, port: number): boolean {
  if (entry === "") return false;
  if (entry === "*" || isInNetwork(host, entry)) return true;
  const [, pattern = entry, entryPort] = isIP(entry) === 6 ? [] : (/^(.*):(\d+)$/.exec(entry) ?? []);
  if (entryPort !== undefined && Number(entryPort) !== port) return false;
  const wanted = withoutBrackets(pattern);
  if (isIP(wanted) !== 0) return isInNetwork(host, `${wanted}/${isIP(wanted) === 4 ? 32 : 128}`);
  // `.corp.example` and `*.corp.example` match subdomains only, `corp.example` also the domain itself.
  const domain = domainToASCII(wanted.replace(/^\*?\./, ""));
  if (domain === "") return false;
  return host.endsWith(`.${domain}`) || (host === domain && !/^\*?\./.test(wanted));
}

function isInNetwork(host: string, network: string): boolean {
  const family = isIP(host);
  if (family === 0 || !network.includes("/") || !parseCidr(network)) return false;
  return addressList([network]).check(host, `ipv${family as 4 | 6}`);
}
