// Addresses from which a token may be used. IPv4-mapped IPv6 addresses count as IPv4.
import { BlockList, isIPv4, isIPv6, SocketAddress } from "node:net";
import { ADDRESS_BITS, type Cidr, parseCidr } from "#lib/address/cidr.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

const MAX_CIDRS = 1024;

/**
 * Accepts `10.0.0.0/8` or a single address. A prefix of full length is returned as a single address.
 * @throws VaultError invalid_request naming the field
 */
export function parseCidrs(field: string, cidrs: readonly string[]): readonly string[] {
  if (cidrs.length > MAX_CIDRS) throwInvalid(`${field}: contains more than ${MAX_CIDRS} addresses`);
  return cidrs.map((cidr) => {
    const parsed = parse(cidr);
    if (!parsed)
      throwInvalid(`${field}: invalid CIDR address: expected addresses like 10.0.0.0/8 or 192.168.1.1`);
    return parsed.bits === ADDRESS_BITS[parsed.family] ? parsed.address : cidr;
  });
}

/** Two lists, since Node finds IPv4 addresses in `::/0`. */
export type Addresses = Readonly<Record<Cidr["family"], BlockList>>;

export function addressesIn(cidrs: readonly string[]): Addresses {
  const lists = { ipv4: new BlockList(), ipv6: new BlockList() };
  for (const cidr of cidrs) {
    const parsed = parse(cidr);
    if (parsed) lists[parsed.family].addSubnet(parsed.address, parsed.bits, parsed.family);
  }
  return lists;
}

export function holdsAddress({ ipv4, ipv6 }: Addresses, address: string): boolean {
  const plain = mappedIpv4(address) ?? withoutZone(address);
  if (isIPv4(plain)) return ipv4.check(plain, "ipv4");
  return isIPv6(plain) && ipv6.check(plain, "ipv6");
}

/** Covers every notation, such as `::ffff:a01:1`, which would otherwise bypass an excluded IPv4 range. */
function mappedIpv4(address: string): string | undefined {
  const dotted = MAPPED.exec(address)?.[1];
  if (dotted || !/ffff:/i.test(address) || !isIPv6(address)) return dotted;
  return MAPPED.exec(new SocketAddress({ address: withoutZone(address), family: "ipv6" }).address)?.[1];
}

/** `fe80::1%eth0` names a local network interface, which CIDRs never do. */
function withoutZone(address: string): string {
  const zone = address.indexOf("%");
  return zone < 0 ? address : address.slice(0, zone);
}

/** An empty list allows every address. */
export function isWithin(cidrs: readonly string[], address: string): boolean {
  return cidrs.length === 0 || holdsAddress(addressesIn(cidrs), address);
}

/** Whether each of `cidrs` is within one of `bounds`. An empty list of bounds allows all. */
export function areWithin(bounds: readonly string[], cidrs: readonly string[]): boolean {
  return bounds.length === 0 || cidrs.every(withinAnyOf(bounds));
}

/** The intersection of two lists, or `undefined` if it is empty. An empty list allows every address. */
export function inBoth(a: readonly string[], b: readonly string[]): readonly string[] | undefined {
  if (a.length === 0 || b.length === 0) return [...a, ...b];
  const common = [...a.filter(withinAnyOf(b)), ...b.filter(withinAnyOf(a))];
  return common.length > 0 ? [...new Set(common)] : undefined;
}

/** Builds one list for each family and prefix length, instead of one for each pair of CIDRs. */
function withinAnyOf(bounds: readonly string[]): (cidr: string) => boolean {
  const lists = new Map<string, { readonly outer: Cidr; readonly list: BlockList }>();
  for (const outer of bounds.flatMap((bound) => parse(bound) ?? [])) {
    const key = `${outer.family}/${outer.bits}`;
    const group = lists.get(key) ?? { outer, list: new BlockList() };
    group.list.addSubnet(outer.address, outer.bits, outer.family);
    lists.set(key, group);
  }
  return (cidr) => {
    const inner = parse(cidr);
    if (!inner) return false;
    const address = new SocketAddress({ address: inner.address, family: inner.family });
    return lists
      .values()
      .some(
        ({ outer, list }) => outer.family === inner.family && outer.bits <= inner.bits && list.check(address),
      );
  };
}

const MAPPED = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i;

function parse(text: string): Cidr | undefined {
  const cidr = text.includes("%") ? undefined : parseCidr(text);
  const mapped = cidr && cidr.bits >= 96 ? MAPPED.exec(cidr.address)?.[1] : undefined;
  return cidr && mapped ? { address: mapped, bits: cidr.bits - 96, family: "ipv4" } : cidr;
}
