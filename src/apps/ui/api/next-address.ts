// Chooses the next node after one did not respond.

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
