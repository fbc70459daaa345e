// A client's address: the socket's peer, or the one that a trusted proxy names in X-Forwarded-For.
import { type BlockList, isIP, isIPv4, isIPv6 } from "node:net";
import { addressList, includesAddress, plainAddress } from "#lib/address/cidr.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

export interface ForwardedForRules {
  /** Addresses and CIDRs of trusted proxies. None: the header is ignored. */
  authorizedCidrs: readonly string[];
  /** How many addresses to skip, from the right. */
  hopSkips: number;
  rejectsNotAuthorized: boolean;
  rejectsNotPresent: boolean;
}

/** `forwarded`: the proxy's header is trusted. */
export type Forwarding = "direct" | "unauthorized" | "forwarded";

interface ClientAddress {
  address: string;
  /** If the header has it. */
  port?: number;
  forwarding: Forwarding;
}

export class ForwardedFor {
  readonly #rules: ForwardedForRules;
  readonly #trusted: BlockList | undefined;

  constructor(rules: ForwardedForRules) {
    this.#rules = rules;
    this.#trusted = rules.authorizedCidrs.length === 0 ? undefined : addressList(rules.authorizedCidrs);
  }

  /** Whether there are trusted proxies at all. */
  get isTrusted(): boolean {
    return this.#trusted !== undefined;
  }

  /** @param peer from `plainAddress`. @throws VaultError invalid_request if the rules reject the request */
  clientOf(peer: string, forwardedFor: readonly string[]): ClientAddress {
    if (!this.#trusted) return { address: peer, forwarding: "direct" };
    // Empty elements of a list are ignored (RFC 9110 §5.6.1.2).
    const hops = forwardedFor.flatMap((line) => line.split(",")).flatMap((hop) => hop.trim() || []);
    if (hops.length === 0) {
      if (this.#rules.rejectsNotPresent)
        throwInvalid("missing x-forwarded-for header and configured to reject when not present");
      return { address: peer, forwarding: "direct" };
    }
    if (!includesAddress(this.#trusted, peer)) {
      if (this.#rules.rejectsNotAuthorized)
        throwInvalid("client address not authorized for x-forwarded-for, rejecting connection");
      return { address: peer, forwarding: "unauthorized" };
    }
    const client = parseHop(this.#named(hops));
    if (client === undefined) throwInvalid("malformed x-forwarded-for header");
    return { ...client, forwarding: "forwarded" };
  }

  /** The hop that the rules point to, counted from the right. Clients can forge all that is left of it. */
  #named(hops: readonly string[]): string {
    const client = hops[hops.length - 1 - this.#rules.hopSkips];
    if (client === undefined)
      throwInvalid(
        "malformed x-forwarded-for configuration or request, hops to skip would skip before earliest chain link",
      );
    return client;
  }
}

/** An IPv4 address, or anything in brackets, and perhaps a port. */
const HOST_PORT = /^(?:\[([^\]]*)\]|([0-9.]+))(?::(\d{1,5}))?$/;

/** With or without a port, as gateways of Azure and AWS write it, or quoted as in Forwarded (RFC 7239 §6). */
function parseHop(hop: string): { address: string; port?: number } | undefined {
  const text = hop.length > 2 && hop.startsWith('"') && hop.endsWith('"') ? hop.slice(1, -1) : hop;
  if (isIP(text) !== 0) return { address: plainAddress(text) };
  const [, bracketed, plain, digits] = HOST_PORT.exec(text) ?? [];
  const isAddress = bracketed === undefined ? isIPv4(plain ?? "") : isIPv6(bracketed);
  const port = Number(digits ?? 0);
  if (!isAddress || port > 65_535) return undefined;
  const address = plainAddress(bracketed ?? plain ?? "");
  return digits === undefined ? { address } : { address, port };
}
