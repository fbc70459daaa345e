// Sets of addresses, such as those of trusted proxies.
import { BlockList, isIPv4, SocketAddress } from "node:net";

const MAPPED = "::ffff:";

/** The one spelling of an address: IPv4-mapped IPv6 becomes IPv4, and a zone is dropped. */
export function plainAddress(address: string): string {
  if (!address.includes(":")) return address;
  const { address: spelled } = new SocketAddress({ address, family: "ipv6" });
  return spelled.startsWith(MAPPED) && isIPv4(spelled.slice(MAPPED.length))
    ? spelled.slice(MAPPED.length)
    : spelled;
}

/** @param cidrs also plain addresses */
export function addressList(cidrs: readonly string[]): BlockList {
  const list = new BlockList();
  for (const cidr of cidrs) {
    const [address = "", bits] = cidr.split("/");
    const family = isIPv4(address) ? "ipv4" : "ipv6";
    if (bits === undefined) list.addAddress(address, family);
    else list.addSubnet(address, Number(bits), family);
  }
  return list;
}

export function includesAddress(list: BlockList, address: string): boolean {
  const plain = plainAddress(address);
  return list.check(plain, isIPv4(plain) ? "ipv4" : "ipv6");
}
