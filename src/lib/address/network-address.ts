// The addresses of this machine's interfaces, and their ranges (RFC 6890, as go-sockaddr applies it).
import type { BlockList } from "node:net";
import { addressList } from "./cidr.ts";

export interface NetworkAddress {
  readonly interfaceName: string;
  readonly address: string;
  readonly family: "ipv4" | "ipv6";
  readonly prefixLength: number;
  /** Whether the machine's default route uses this interface. */
  readonly hasDefaultRoute: boolean;
}

type Family = NetworkAddress["family"];

const LOOPBACK = lazyList(["127.0.0.0/8", "::1/128"]);
const LINK_LOCAL = lazyList(["169.254.0.0/16", "fe80::/10"]);
/** Reserved ranges that may be forwarded within a site. */
const PRIVATE = lazyList([
  "10.0.0.0/8",
  "100.64.0.0/10",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "198.18.0.0/15",
  "fc00::/7",
]);
/** Neither loopback nor link-local, but never the address of a host. */
const UNUSABLE = lazyList(["0.0.0.0/8", "224.0.0.0/3", "::/128", "ff00::/8"]);

/** Parsing the first IPv6 address takes milliseconds, which most agents and commands can save. */
function lazyList(cidrs: readonly string[]): () => BlockList {
  let list: BlockList | undefined;
  return () => {
    list ??= addressList(cidrs);
    return list;
  };
}

export function isLoopback(address: string, family: Family): boolean {
  return LOOPBACK().check(address, family);
}

export function isLinkLocal(address: string, family: Family): boolean {
  return LINK_LOCAL().check(address, family);
}

export function isForwardable({ address, family }: NetworkAddress): boolean {
  return ![LOOPBACK, LINK_LOCAL, UNUSABLE].some((range) => range().check(address, family));
}

export function isPrivate(address: NetworkAddress): boolean {
  return isForwardable(address) && PRIVATE().check(address.address, address.family);
}

export function isPublic(address: NetworkAddress): boolean {
  return isForwardable(address) && !PRIVATE().check(address.address, address.family);
}
