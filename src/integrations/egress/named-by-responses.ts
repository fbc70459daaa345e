// Restricts hosts that responses name. Discovery documents do so: Google's keys are on another host than its
// issuer. Such a document must not lead to this machine, its link or its cloud's metadata service
// (docs/decisions/host-protection.md).
import { lookup as systemLookup } from "node:dns";
import { type BlockList, isIP, type LookupFunction } from "node:net";
import { addressList } from "#lib/address/cidr.ts";
import { EgressError } from "#sdk/logical/egress.ts";

const INTERNAL = [
  "0.0.0.0/8", // this host
  "127.0.0.0/8", // loopback
  "169.254.0.0/16", // link-local, with the metadata services of most clouds
  "100.100.100.200/32", // metadata of Alibaba Cloud
  "192.0.0.192/32", // metadata of Oracle Cloud's older machines
  "168.63.129.16/32", // the host of machines in Azure
  "224.0.0.0/4", // multicast
  "240.0.0.0/4", // reserved, and broadcast
  "::/127", // unspecified, and loopback
  "fe80::/10", // link-local
  "fec0::/10", // its forerunner
  "fd00:ec2::/32", // metadata of AWS
  "fd20:ce::/32", // metadata of Google Cloud
  "ff00::/8", // multicast
];
const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"];

const INTERNAL_LIST = addressList(INTERNAL);
const PRIVATE_LIST = addressList([...INTERNAL, ...PRIVATE]);

/** IPv6 addresses of IPv4: mapped (::ffff:), compatible (::), translated (64:ff9b::) and 6to4 (2002:). */
const EMBEDDED =
  /^(?:::ffff:(?:0:)?|::|64:ff9b::)([\da-f]{1,4}):([\da-f]{1,4})$|^2002:([\da-f]{1,4}):([\da-f]{1,4}):/;

/** @param address of IPv4 or IPv6, without brackets. Anything else counts as internal. */
export function isInternalAddress(address: string): boolean {
  return isIn(INTERNAL_LIST, address);
}

/** The same, including private networks. */
export function isPrivateAddress(address: string): boolean {
  return isIn(PRIVATE_LIST, address);
}

function isIn(list: BlockList, address: string): boolean {
  const [plain = ""] = address.split("%");
  const family = isIP(plain);
  if (family === 0) return true;
  if (family === 4) return list.check(plain, "ipv4");
  if (list.check(plain, "ipv6")) return true;
  // A URL's host has one form, in lower case and without leading zeros.
  const canonical = new URL(`http://[${plain}]`).hostname.slice(1, -1);
  const [, high = "", low = "", high6to4 = "", low6to4 = ""] = EMBEDDED.exec(canonical) ?? [];
  const parts = [high || high6to4, low || low6to4].map((part) => Number.parseInt(part, 16));
  const [first = Number.NaN, second = Number.NaN] = parts;
  if (Number.isNaN(first) || Number.isNaN(second)) return false;
  return list.check([first >> 8, first & 255, second >> 8, second & 255].join("."), "ipv4");
}

/** Behind a proxy these are not resolved here. */
const INTERNAL_NAME = /^((.+\.)?localhost|metadata|metadata\.google\.internal)\.?$/i;

/**
 * Checks only the name; its addresses are checked when it is resolved.
 * @param namedBy the configured address whose response names `url`; "": none. @throws EgressError
 */
export function requirePublicName(url: string, namedBy = ""): void {
  const { protocol, hostname } = new URL(url);
  const host = hostname.replace(/^\[|\]$/g, "");
  const isInternal = isIP(host) === 0 ? INTERNAL_NAME.test(host) : isInternalAddress(host);
  if (isInternal) throw forbidden(host);
  if (protocol !== "https:" && namedBy.startsWith("https:")) {
    throw new EgressError("forbidden", `${namedBy} names an address on ${host} without TLS`);
  }
}

/** Resolves names as the system does, and rejects those with an internal address. */
export const publicLookup = checkedLookup((address) => !isInternalAddress(address), forbidden);

/** Resolves a name once and checks all its addresses, so that no unchecked one can be dialed. */
export function checkedLookup(
  mayReach: (address: string) => boolean,
  rejection: (hostname: string) => Error,
): LookupFunction {
  return (hostname, options, callback) => {
    systemLookup(hostname, { ...options, all: true }, (error, addresses) => {
      const [first] = addresses ?? [];
      if (error || !first) return callback(error, "", 0);
      if (!addresses.every(({ address }) => mayReach(address))) return callback(rejection(hostname), "", 0);
      if (options.all) return callback(null, addresses);
      callback(null, first.address, first.family);
    });
  };
}

function forbidden(host: string): EgressError {
  return new EgressError(
    "forbidden",
    `a response refers to ${host}, which is a loopback, link-local or metadata service address: such ` +
      "hosts are called only if the configuration names them",
  );
}
