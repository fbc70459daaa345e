// KMIP listeners use SO_REUSEPORT, so the kernel would split a port's connections between two of them instead
// of rejecting the second.
import { parseHostPort } from "#lib/address/host-port.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { addressBytes } from "#lib/crypto/x509/ip-address.ts";
import type { KmipMount } from "../kmip-mount.ts";

const IPV4_MAPPED = /^0{20}f{4}/;

/** `undefined`: a wildcard, or a name, which may resolve to any address of the node. */
function singleAddress(host: string): string | undefined {
  const hex = addressBytes(host)?.toHex().replace(IPV4_MAPPED, "");
  return hex === undefined || /^0+$/.test(hex) ? undefined : hex;
}

/** Whether listeners at these `host:port` addresses might get each other's connections. */
export function sharePort(one: string, other: string): boolean {
  const [a, b] = [parseHostPort(one), parseHostPort(other)];
  if (typeof a === "string" || typeof b === "string" || a.port !== b.port) return false;
  const [first, second] = [singleAddress(a.host), singleAddress(b.host)];
  return first === undefined || second === undefined || first === second;
}

/**
 * @param siblings addresses of the mount's other listeners
 * @throws VaultError that does not name the other mount, which may belong to another namespace
 */
export async function requireFreePorts(
  { context }: KmipMount,
  added: readonly string[],
  siblings: readonly string[],
): Promise<void> {
  if (added.length === 0) return;
  for (const address of added) {
    const problem = context.listenProblem?.(address);
    if (problem !== undefined) throwInvalid(`cannot listen on ${address}: ${problem}`);
  }
  const taken = [...siblings, ...((await context.otherListeners?.()) ?? [])];
  const clash = added.find((address) => taken.some((other) => sharePort(address, other)));
  if (clash !== undefined) throwInvalid(`cannot listen on ${clash}: another KMIP listener uses this port`);
}
