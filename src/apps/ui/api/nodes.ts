// The nodes that the web UI can use: the one that served it, and those that it reports. All requests go to
// one node until it fails. The token is sent only to members reported by an unsealed node.
import { Store } from "../state/store.ts";
import { isObject, type JsonObject, parseJson, textOf, textsOf } from "./json.ts";
import { addressAfter, HOME } from "./next-address.ts";

/** Origins of nodes that may still be joining. They get status requests and unseal keys, but no token. */
let nodes: readonly string[] = [];
let members: readonly string[] = [];
let current = HOME;
/** The web UI's origin is not the address of the node that responds there. */
let isHomeIndirect = false;
/** When a node stopped responding, by `performance.now()`; `undefined` if it responds. */
export const contacts = new Store<ReadonlyMap<string, number | undefined>>(new Map());

/** Members that were tried since the web UI's origin last responded, and have never responded themselves. */
const unreached = new Set<string>();

/** The browser allows only the nodes that were known when the web UI loaded. */
let reachable: readonly string[] | undefined;
/** Members that have joined since. */
export const joinedLater = new Store<readonly string[]>([]);

export function allAddresses(): readonly string[] {
  return [HOME, ...nodes];
}

/** The web UI's origin, and the others that may receive the token. */
export function memberAddresses(): readonly string[] {
  return [HOME, ...members];
}

export function currentAddress(): string {
  return current;
}

/** Called after `address` did not respond. */
export function leaveNode(address: string): void {
  if (address !== current) return;
  current = addressAfter(address, memberAddresses(), { contacts: contacts.value, unreached, isHomeIndirect });
}

export function shownAddress(address: string): string {
  return address || window.location.origin;
}

/** The prefix for `fetch`: empty for the web UI's origin. */
export function addressOfNode(apiAddress: string): string {
  const origin = URL.parse(apiAddress)?.origin ?? "";
  return origin === window.location.origin ? HOME : origin;
}

export function recordContact(address: string, responds: boolean): void {
  const known = contacts.value;
  const isSilent = known.get(address) !== undefined;
  if (responds && address === HOME) unreached.clear();
  else if (responds) unreached.delete(address);
  else if (address !== HOME && !known.has(address)) unreached.add(address);
  // This browser may be unable to reach a node that has never responded.
  if (known.has(address) ? responds !== isSilent : !responds) return;
  contacts.set(new Map(known).set(address, responds ? undefined : performance.now()));
}

/** How long a node has not responded; `undefined` if it responds, or if this browser has never reached it. */
export function withoutContactMs(address: string): number | undefined {
  const sinceMs = contacts.value.get(address);
  return sinceMs === undefined ? undefined : performance.now() - sinceMs;
}

const REFRESH_MS = 2000;
let learnedAtMs = Number.NEGATIVE_INFINITY;

/** Updates the list if `addresses` contains an unknown member. */
export function expectNodes(addresses: readonly string[]): void {
  const known = memberAddresses();
  if (addresses.some((address) => !known.includes(address)) && performance.now() - learnedAtMs > REFRESH_MS)
    void updateNodes();
}

/** Updates the list of nodes. The known ones are kept if no node can report them. */
export async function updateNodes(): Promise<void> {
  learnedAtMs = performance.now();
  const asked = current;
  try {
    const response = await fetch(`${asked}/ui/nodes.json`, { cache: "no-store" });
    const result = parseJson(await response.text());
    if (response.ok && isObject(result)) take(result, asked);
  } catch {
    // Later requests find out which node responds.
  }
}

/** @param asked the node that responds; it reports only the others */
function take(response: JsonObject, asked: string): void {
  const others = (value: unknown): readonly string[] =>
    [...new Set([...textsOf(value), ...(asked === HOME ? [] : [asked])])].filter(isSafe).sort();
  // A sealed node does not know the members.
  if (response.members !== undefined) members = others(response.members);
  nodes = others([...textsOf(response.nodes), ...members]);
  if (asked === HOME && response.self !== undefined)
    isHomeIndirect = response.self !== window.location.origin;
  if (!memberAddresses().includes(current)) current = HOME;
  // Behind a load balancer, the next response may come from a node that lists this one.
  reachable ??= [...nodes, ...members, textOf(response.self)];
  const later = members.filter((address) => !reachable?.includes(address));
  if (later.join() !== joinedLater.value.join()) joinedLater.set(later);
}

/** Never sends requests of an HTTPS page over HTTP. */
function isSafe(address: string): boolean {
  if (address === window.location.origin) return false;
  return address.startsWith("https:") || window.location.protocol === "http:";
}
