// Resolves templates such as `{{ GetPrivateIP }}` in addresses against this machine's interfaces, as
// go-sockaddr does. Functions that are not supported are refused by name.
import { addressList, parseCidr } from "./cidr.ts";
import {
  isForwardable,
  isLinkLocal,
  isLoopback,
  isPrivate,
  isPublic,
  type NetworkAddress,
} from "./network-address.ts";

/** The reason why a template cannot be resolved. It completes "template …". */
export class TemplateError extends Error {
  constructor(reason: string) {
    super(reason);
    this.name = "TemplateError";
  }
}

type TemplateValue = string | readonly NetworkAddress[];
type Arguments = readonly string[];
type Source = (all: readonly NetworkAddress[], words: Arguments) => TemplateValue;
type Filter = (some: readonly NetworkAddress[], words: Arguments) => TemplateValue;

/** Functions that begin a pipeline. */
export const SOURCES: ReadonlyMap<string, Source> = new Map<string, Source>([
  ["GetAllInterfaces", (all) => all],
  ["GetDefaultInterfaces", (all) => all.filter((one) => one.hasDefaultRoute)],
  ["GetPrivateInterfaces", (all) => inDefaultOrder(all.filter(isPrivate))],
  ["GetPublicInterfaces", (all) => inDefaultOrder(all.filter(isPublic))],
  ["GetPrivateIP", (all) => inDefaultOrder(all.filter(isPrivate))[0]?.address ?? ""],
  ["GetPrivateIPs", (all) => joined(inDefaultOrder(all.filter(isPrivate)), " ")],
  ["GetPublicIP", (all) => inDefaultOrder(all.filter(isPublic))[0]?.address ?? ""],
  ["GetPublicIPs", (all) => joined(inDefaultOrder(all.filter(isPublic)), " ")],
  ["GetInterfaceIP", (all, words) => ofInterface(all, words)[0]?.address ?? ""],
  ["GetInterfaceIPs", (all, words) => joined(ofInterface(all, words), " ")],
]);

/** Functions that take the result of the previous step. */
const FILTERS: ReadonlyMap<string, Filter> = new Map<string, Filter>([
  ["include", (some, words) => some.filter(matcher(words))],
  ["exclude", (some, words) => some.filter((one) => !matcher(words)(one))],
  ["sort", (some, words) => sorted(some, word(words, 0).split(","))],
  ["unique", (some, words) => unique(some, word(words, 0))],
  ["limit", (some, words) => some.slice(0, wholeNumber(word(words, 0)))],
  ["offset", (some, words) => some.slice(wholeNumber(word(words, 0)))],
  ["attr", (some, words) => (some[0] === undefined ? "" : attribute(some[0], word(words, 0)))],
  ["join", (some, words) => some.map((one) => attribute(one, word(words, 0))).join(word(words, 1))],
]);

type Order = (a: NetworkAddress, b: NetworkAddress) => number;

const ORDERS: ReadonlyMap<string, Order> = new Map<string, Order>([
  ["address", (a, b) => a.family.localeCompare(b.family) || compareBytes(bytesOf(a), bytesOf(b))],
  ["default", (a, b) => Number(b.hasDefaultRoute) - Number(a.hasDefaultRoute)],
  ["name", (a, b) => (a.interfaceName < b.interfaceName ? -1 : Number(a.interfaceName > b.interfaceName))],
  ["private", (a, b) => Number(isPrivate(b)) - Number(isPrivate(a))],
  ["size", (a, b) => hostBits(b) - hostBits(a)],
  ["type", (a, b) => a.family.localeCompare(b.family)],
]);

const FLAGS: ReadonlyMap<string, (one: NetworkAddress) => boolean> = new Map([
  // The system reports addresses only of interfaces that are up.
  ["up", () => true],
  ["down", () => false],
  ["forwardable", isForwardable],
  ["loopback", (one: NetworkAddress) => isLoopback(one.address, one.family)],
  ["link-local unicast", (one: NetworkAddress) => isLinkLocal(one.address, one.family)],
  ["global unicast", isForwardable],
]);

/** The order of GetPrivateIP: the default route first, IPv4 before IPv6, large networks before small ones. */
function inDefaultOrder(some: readonly NetworkAddress[]): readonly NetworkAddress[] {
  return sorted(some, ["default", "type", "size"]);
}

function ofInterface(all: readonly NetworkAddress[], words: Arguments): readonly NetworkAddress[] {
  return sorted(
    all.filter((one) => one.interfaceName === word(words, 0)),
    ["type", "size"],
  );
}

function sorted(some: readonly NetworkAddress[], criteria: readonly string[]): readonly NetworkAddress[] {
  const orders = criteria.map((criterion): Order => {
    const [, sign, name] = /^\s*([+-]?)(\w+)\s*$/.exec(criterion) ?? [];
    const order = ORDERS.get(name ?? "");
    if (order === undefined)
      throw new TemplateError(
        "sorts by an unsupported key; use address, default, name, private, size or type",
      );
    return sign === "-" ? (a, b) => order(b, a) : order;
  });
  return some.toSorted((a, b) => orders.reduce((result, order) => result || order(a, b), 0));
}

function matcher(words: Arguments): (one: NetworkAddress) => boolean {
  const requested = word(words, 1);
  switch (word(words, 0).toLowerCase()) {
    case "address":
      return (one) => pattern(requested).test(one.address);
    case "name":
      return (one) => pattern(requested).test(one.interfaceName);
    case "type":
      return (one) =>
        requested
          .toLowerCase()
          .split("|")
          .some((type) => type === "ip" || type === one.family);
    case "flag":
    case "flags":
      return (one) => requested.split("|").every((flag) => flagTest(flag.trim())(one));
    case "network":
      return inNetworks(requested.split("|"));
    case "rfc":
    case "rfcs":
      return rfcTest(requested.split("|"));
    case "size":
      return (one) => one.prefixLength === wholeNumber(requested.replace(/^\//, ""));
    default:
      throw new TemplateError(
        "selects by an unsupported key; use address, name, type, flags, network, rfc or size",
      );
  }
}

function flagTest(flag: string): (one: NetworkAddress) => boolean {
  const test = FLAGS.get(flag);
  if (test === undefined)
    throw new TemplateError(`uses an unknown flag; use ${[...FLAGS.keys()].join(", ")}`);
  return test;
}

function rfcTest(numbers: readonly string[]): (one: NetworkAddress) => boolean {
  if (numbers.some((number) => number !== "6890" && number !== "1918")) {
    throw new TemplateError("uses an unsupported RFC; use 1918 or 6890");
  }
  if (numbers.includes("6890")) return (one) => isPrivate(one) || !isForwardable(one);
  return inNetworks(["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"]);
}

function inNetworks(networks: readonly string[]): (one: NetworkAddress) => boolean {
  const cidrs = networks.map((network) => network.trim());
  if (!cidrs.every((cidr) => cidr.includes("/") && parseCidr(cidr)))
    throw new TemplateError("uses a network that is not a CIDR such as 10.0.0.0/8");
  const list = addressList(cidrs);
  return (one) => list.check(one.address, one.family);
}

function unique(some: readonly NetworkAddress[], by: string): readonly NetworkAddress[] {
  if (by !== "address" && by !== "name")
    throw new TemplateError('supports only unique "address" and unique "name"');
  const seen = new Set<string>();
  return some.filter((one) => {
    const key = by === "address" ? one.address : one.interfaceName;
    if (seen.has(key)) return false;
    return seen.add(key);
  });
}

function attribute(one: NetworkAddress, name: string): string {
  switch (name) {
    case "address":
    case "host":
      return one.address;
    case "name":
      return one.interfaceName;
    case "type":
      return one.family === "ipv4" ? "IPv4" : "IPv6";
    case "mask_bits":
      return String(one.prefixLength);
    case "string":
      return `${one.address}/${one.prefixLength}`;
    default:
      throw new TemplateError(
        "uses an unknown attribute; use address, host, name, type, mask_bits or string",
      );
  }
}

function joined(some: readonly NetworkAddress[], separator: string): string {
  return some.map((one) => one.address).join(separator);
}

function word(words: Arguments, index: number): string {
  const found = words[index];
  if (found === undefined) throw new TemplateError("calls a function with too few arguments");
  return found;
}

function wholeNumber(text: string): number {
  if (!/^-?\d{1,6}$/.test(text)) throw new TemplateError("has a count that is not an integer");
  return Number(text);
}

/** Unlike Go's, these expressions backtrack. That is no risk here, since names and addresses are short. */
function pattern(text: string): RegExp {
  try {
    return new RegExp(text, "u");
  } catch {
    throw new TemplateError("contains an invalid regular expression");
  }
}

function hostBits({ family, prefixLength }: NetworkAddress): number {
  return (family === "ipv4" ? 32 : 128) - prefixLength;
}

function bytesOf({ address, family }: NetworkAddress): readonly number[] {
  if (family === "ipv4") return address.split(".").map(Number);
  const [head = "", tail = ""] = address.split("%")[0]?.split("::") ?? [];
  const groups = (part: string): number[] =>
    part === "" ? [] : part.split(":").map((group) => Number.parseInt(group, 16));
  const front = groups(head);
  const back = groups(tail);
  return [...front, ...Array<number>(Math.max(0, 8 - front.length - back.length)).fill(0), ...back];
}

function compareBytes(a: readonly number[], b: readonly number[]): number {
  for (const [index, byte] of a.entries()) {
    const difference = byte - (b[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

const EXPRESSION = /\{\{(.*?)\}\}/gs;
const TOKEN = /\s*(?:(\|)|"((?:[^"\\]|\\.)*)"|`([^`]*)`|([\w.$+-]+))/y;
const MAX_LENGTH = 1024;

/** Replaces every `{{ … }}` of the text. @throws TemplateError */
export function resolveAddressTemplate(text: string, addresses: readonly NetworkAddress[]): string {
  if (!text.includes("{{")) return text;
  if (text.length > MAX_LENGTH) throw new TemplateError(`is longer than ${MAX_LENGTH} characters`);
  const resolved = text
    .replace(EXPRESSION, (_, expression: string) => evaluate(expression, addresses))
    .trim();
  if (resolved.includes("{{") || resolved.includes("}}")) throw new TemplateError("is not closed with }}");
  return resolved;
}

function evaluate(expression: string, addresses: readonly NetworkAddress[]): string {
  let value: TemplateValue | undefined;
  for (const [name, ...words] of calls(expression)) {
    value = value === undefined ? source(name ?? "", words, addresses) : filter(name ?? "", words, value);
  }
  if (typeof value !== "string") throw new TemplateError('returns a list; add attr "address" at the end');
  if (value === "") throw new TemplateError("finds no address on this machine");
  return value;
}

function source(name: string, words: readonly string[], addresses: readonly NetworkAddress[]): TemplateValue {
  const known = SOURCES.get(name);
  if (known === undefined) throw unknownFunction(name, FILTERS.has(name) ? "begins" : "calls");
  return known(addresses, words);
}

function filter(name: string, words: readonly string[], value: TemplateValue): TemplateValue {
  const known = FILTERS.get(name);
  if (known === undefined) throw unknownFunction(name, "calls");
  if (typeof value === "string")
    throw new TemplateError(`passes a string to ${name}, which requires a list of interfaces`);
  return known(value, words);
}

function unknownFunction(name: string, does: string): TemplateError {
  return new TemplateError(
    `${does} ${JSON.stringify(name)}, which is not supported${does === "begins" ? " there" : ""}`,
  );
}

/** The calls of the pipeline, each as a name and its arguments. */
function calls(expression: string): string[][] {
  const inside = expression.replace(/^-\s/, " ").replace(/\s-$/, " ").trimEnd();
  const found: string[][] = [[]];
  TOKEN.lastIndex = 0;
  while (TOKEN.lastIndex < inside.length) {
    const [, pipe, quoted, raw, bare] = TOKEN.exec(inside) ?? [];
    const argument = quoted?.replace(/\\(.)/g, "$1") ?? raw ?? bare;
    if (pipe !== undefined) found.push([]);
    else if (argument !== undefined) found.at(-1)?.push(argument);
    else throw new TemplateError("is not valid");
  }
  if (found.some((call) => call.length === 0)) throw new TemplateError("has an empty step between two pipes");
  return found;
}
