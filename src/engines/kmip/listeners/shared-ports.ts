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

/** An index of `host:port` addresses: comparing every pair would stall the thread. */
export class UsedPorts {
  /** Owners by port, and by port with a single address or `*`. */
  readonly #owners = new Map<string, Set<string>>();

  constructor(addresses: readonly string[] = []) {
    for (const address of addresses) this.add(address, "");
  }

  add(address: string, owner: string): void {
    const place = parseHostPort(address);
    if (typeof place === "string") return;
    for (const key of [`${place.port}`, `${place.port} ${singleAddress(place.host) ?? "*"}`])
      this.#owners.set(key, (this.#owners.get(key) ?? new Set<string>()).add(owner));
  }

  /** Whether a listener there might get another's connections. @param ignored an owner that does not count */
  isShared(address: string, ignored?: string): boolean {
    const place = parseHostPort(address);
    if (typeof place === "string") return false;
    const single = singleAddress(place.host);
    const keys = single === undefined ? [`${place.port}`] : [`${place.port} *`, `${place.port} ${single}`];
    return keys.some((key) =>
      this.#owners
        .get(key)
        ?.values()
        .some((owner) => owner !== ignored),
    );
  }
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
  const taken = new UsedPorts([...siblings, ...((await context.otherListeners?.()) ?? [])]);
  const clash = added.find((address) => taken.isShared(address));
  if (clash !== undefined) throwInvalid(`cannot listen on ${clash}: another KMIP listener uses this port`);
}
