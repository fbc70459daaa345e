// Dials members by name without depending on DNS. The address that worked last is used until it fails; then
// all known addresses are tried concurrently. None is trusted: the certificate presented there decides.
import { isIP } from "node:net";
import type { TLSSocket } from "node:tls";
import { DialError } from "#raft/grpc/peer-dialer.ts";
import { HostLookups, type Lookup } from "./host-lookups.ts";
import { type DialOptions, type DialTarget, dialPinned } from "./pinned-dial.ts";

/** The IP address at which a member with this host name was found. */
export interface MemberRoute {
  readonly member: number;
  readonly host: string;
  readonly address: string;
}

export interface MemberDialerOptions {
  /** From before this process started. */
  readonly storedRoutes?: readonly MemberRoute[];
  /** A member was reached at a new address. */
  readonly routesChanged?: (routes: readonly MemberRoute[]) => void;
  readonly lookup?: Lookup | undefined;
}

interface Destination extends Omit<MemberRoute, "address"> {
  /** `working`: the last dial reached the member. */
  state: "working" | "searching";
  reached?: string;
  suggested?: string;
  stored?: string;
}

/** How long a dial waits for a lookup, with and without another address to try. */
const SHORT_LOOKUP_MS = 100;
const LOOKUP_MS = 2000;
/** Far above any cluster's size. The least recently used is forgotten. */
const MAX_DESTINATIONS = 1024;

export class MemberDialer {
  readonly #options: MemberDialerOptions;
  readonly #lookups: HostLookups;
  readonly #destinations = new Map<string, Destination>();

  constructor(options: MemberDialerOptions = {}) {
    this.#options = options;
    this.#lookups = new HostLookups(options.lookup);
    for (const { member, host, address } of options.storedRoutes ?? [])
      this.#destination(member, host).stored = address;
  }

  /** The routes on which this process has reached members. */
  get routes(): MemberRoute[] {
    return this.#routes(({ reached }) => reached);
  }

  /** The member has connected from this address, or another thread has reached it there. */
  suggest({ member, host, address }: MemberRoute): void {
    if (isIP(host) !== 0) return;
    const destination = this.#destination(member, host);
    // Behind NAT, the suggestion always differs from the working address, so only a change indicates a move.
    const hasMoved = address !== (destination.suggested ?? address) && address !== destination.reached;
    if (hasMoved) destination.state = "searching";
    destination.suggested = address;
  }

  /** @throws DialError */
  async dial(member: number, target: DialTarget, options: DialOptions): Promise<TLSSocket> {
    if (isIP(target.host) !== 0) return dialPinned(target, options);
    const destination = this.#destination(member, target.host);
    const dials = (await this.#candidates(destination)).map(async (address) => ({
      address,
      socket: await dialPinned({ ...target, host: address }, options),
    }));
    const first = await Promise.any(dials).catch(({ errors }: AggregateError) => {
      destination.state = "searching";
      // A refusal starts an election, so it counts only if no address may still lead to the member.
      throw errors.find(({ failure }: DialError) => failure !== "refused") ?? errors[0];
    });
    for (const dial of dials) dial.then((other) => other === first || other.socket.destroy()).catch(() => {});
    const isNew = destination.reached !== first.address;
    destination.state = "working";
    destination.reached = first.address;
    if (isNew) this.#options.routesChanged?.(this.#routes(({ reached, stored }) => reached ?? stored));
    return first.socket;
  }

  /** @throws DialError if there are none */
  async #candidates(destination: Destination): Promise<string[]> {
    const { state, host, reached, suggested, stored } = destination;
    if (state === "working" && reached !== undefined) return [reached];
    const isKnown = reached !== undefined || suggested !== undefined;
    const result = await this.#lookups.resolve(host, isKnown ? SHORT_LOOKUP_MS : LOOKUP_MS);
    const found = result.kind === "found" ? result.addresses : [];
    // In a copy of the cluster, the stored addresses lead to the original, so any DNS answer overrides them.
    const fallback = reached ?? (result.kind === "unanswered" ? stored : undefined);
    const addresses = [...found, fallback, destination.suggested].filter((address) => address !== undefined);
    if (addresses.length === 0 && result.kind !== "found") throw new DialError("unreachable", result.reason);
    return [...new Set(addresses)];
  }

  #routes(addressOf: (destination: Destination) => string | undefined): MemberRoute[] {
    return [...this.#destinations.values()].flatMap((destination) => {
      const address = addressOf(destination);
      return address === undefined ? [] : [{ member: destination.member, host: destination.host, address }];
    });
  }

  #destination(member: number, host: string): Destination {
    const key = `${member}/${host}`;
    const destination = this.#destinations.get(key) ?? { member, host, state: "searching" };
    this.#destinations.delete(key);
    this.#destinations.set(key, destination);
    if (this.#destinations.size > MAX_DESTINATIONS) {
      for (const oldest of this.#destinations.keys().take(1)) this.#destinations.delete(oldest);
      this.#lookups.forgetAllBut(new Set(this.#destinations.values().map((one) => one.host)));
    }
    return destination;
  }
}
