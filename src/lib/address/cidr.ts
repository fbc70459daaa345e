import { BlockList, isIP, isIPv4, SocketAddress } from "node:net";

export interface Cidr {
  readonly address: string;
  readonly bits: number;
  readonly family: "ipv4" | "ipv6";
}

export const ADDRESS_BITS = { ipv4: 32, ipv6: 128 } as const;

const MAPPED = "::ffff:";

/** Parses `10.0.0.0/8`, or a single address as a network of full length. */
export function parseCidr(text: string): Cidr | undefined {
  const [address = "", length, ...rest] = text.split("/");
  if (isIP(address) === 0 || rest.length > 0) return undefined;
  const family = isIPv4(address) ? "ipv4" : "ipv6";
  if (length === undefined) return { address, bits: ADDRESS_BITS[family], family };
  const bits = Number(length);
  return /^\d{1,3}$/.test(length) && bits <= ADDRESS_BITS[family] ? { address, bits, family } : undefined;
}

/** The one spelling of an address: IPv4-mapped IPv6 becomes IPv4, and a zone is dropped. */
export function plainAddress(address: string): string {
  if (!address.includes(":")) return address;
  const { address: spelled } = new SocketAddress({ address, family: "ipv6" });
  return spelled.startsWith(MAPPED) && isIPv4(spelled.slice(MAPPED.length))
    ? spelled.slice(MAPPED.length)
    : spelled;
}

/** @param cidrs networks or single addresses that the caller has validated */
export function addressList(cidrs: readonly string[]): BlockList {
  const list = new BlockList();
  for (const text of cidrs) {
    const cidr = parseCidr(text);
    if (!cidr) throw new TypeError(`not a CIDR: ${text}`);
    list.addSubnet(cidr.address, cidr.bits, cidr.family);
  }
  return list;
}

export function includesAddress(list: BlockList, address: string): boolean {
  const plain = plainAddress(address);
  return list.check(plain, isIPv4(plain) ? "ipv4" : "ipv6");
}
