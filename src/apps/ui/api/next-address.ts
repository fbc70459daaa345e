// Chooses the next node after one did not respond.

/** The node or load balancer that served the web UI. */
export const HOME = "";

interface Reachability {
  /** For addresses that have responded before: since when they do not; `undefined` if they still do. */
  readonly contacts: ReadonlyMap<string, number | undefined>;
  /** Members that were tried in vain, and have never responded. */
  readonly unreached: ReadonlySet<string>;
  readonly isHomeIndirect: boolean;
}

/** A load balancer finds another node itself, and the browser may be unable to reach the nodes behind it. */
export function addressAfter(
  address: string,
  addresses: readonly string[],
  { contacts, unreached, isHomeIndirect }: Reachability,
): string {
  const keepsHome = isHomeIndirect && contacts.get(HOME) === undefined;
  const isSilent = (way: string): boolean =>
    contacts.has(way) ? contacts.get(way) !== undefined : keepsHome || unreached.has(way);
  const ways = addresses.filter((way) => way === address || !(isHomeIndirect && unreached.has(way)));
  return nextAddress(address, ways, isSilent);
}

/** Prefers nodes that are not known to be down, since a write to a node that is down is not repeated. */
export function nextAddress(
  address: string,
  addresses: readonly string[],
  isSilent: (way: string) => boolean,
): string {
  const from = addresses.indexOf(address) + 1;
  const next = [...addresses.slice(from), ...addresses.slice(0, from)];
  return next.find((way) => !isSilent(way)) ?? next[0] ?? "";
}
