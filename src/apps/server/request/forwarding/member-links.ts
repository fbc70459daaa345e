// This thread's connections to the other members: which of them leads, and how to reach and trust each.
import { LeaderLinks } from "#cluster/forwarding/caller/leader-links.ts";
import { CrashReports, type CrashWatch } from "#cluster/forwarding/crash-reports.ts";
import { forwardingProof } from "#cluster/forwarding/handshake.ts";
import { LeaderGuess } from "#cluster/forwarding/leader-guess.ts";
import { ForwardError, type Leader, type RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { MemberVerifier } from "#cluster/membership/member-verifier.ts";
import { dialTimeouts } from "#cluster/membership/network/pinned-dial.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { parseMemberAddress } from "#lib/address/host-port.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { fillRandom } from "#lib/crypto/secure-random.ts";
import type { Request } from "#sdk/logical/request.ts";
import { EventRingReader } from "#storage/shared/event-ring.ts";
import { Receipts } from "#storage/shared/receipts.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import type { ForwardMeter } from "../../observability/metrics/forwarding.ts";
import type { ClusterEndpoint } from "../cluster-endpoint.ts";
import { MemberCalls } from "../members/member-calls.ts";

export interface MemberLinksOptions {
  readonly data: Pick<RequestThreadData, "record" | "listeners" | "memory">;
  readonly thread: CoreResources;
  readonly peers: ClusterEndpoint;
  readonly verifier: MemberVerifier;
  readonly meter: ForwardMeter;
}

const MAX_MESSAGE_BYTES = 1024 * 1024;
/** Room for names, headers and a certificate. A response may also be larger than its request. */
const AROUND_BYTES = 1024 * 1024;
export const MAX_FORWARDED_CALLS = 4096;
/** Longer than the second after which `haveProvedSince` is called again. */
const PROBE_ALL_MS = 3000;
const RECEIPT_POLL_MS = 5;

export class MemberLinks {
  /** For all requests on one connection. */
  readonly limits: Readonly<Record<"maxBytes" | "maxTotalBytes" | "maxCalls", number>>;
  readonly guess: LeaderGuess;
  readonly crashes: CrashReports;
  /** Whether this node is exiting because of its own error. */
  readonly hasCrashed: CrashWatch;
  readonly receipts: Receipts;
  readonly meter: ForwardMeter;
  readonly calls: MemberCalls;
  /** Set when the node begins to drain its requests. */
  isStopping = false;
  readonly #options: MemberLinksOptions;
  readonly #links: LeaderLinks;
  #includesAllUntilMs = 0;

  constructor(options: MemberLinksOptions) {
    const { clock, status } = options.thread;
    this.#options = options;
    const maxRequestBytes = Math.max(...options.data.listeners.map(({ limits }) => limits.maxRequestBytes));
    const maxBytes = 2 * maxRequestBytes + AROUND_BYTES;
    this.limits = { maxBytes, maxTotalBytes: 4 * maxBytes, maxCalls: MAX_FORWARDED_CALLS };
    this.crashes = new CrashReports(options.data.memory.crashes);
    this.hasCrashed = this.crashes.watch(this.self);
    this.meter = options.meter;
    this.receipts = new Receipts({
      self: () => this.self,
      ring: new EventRingReader(options.data.memory.receipts),
      status,
      fillRandom,
      shortly: (callback) => setTimeout(callback, RECEIPT_POLL_MS).unref(),
    });
    this.guess = new LeaderGuess({
      isLost: () => status.get("leader") === 0 && !status.isHalted,
      candidates: () => this.#successors().filter(({ id }) => this.#links.responds(id)),
      nowMs: () => clock.monotonicMs(),
    });
    this.#links = this.#makeLinks();
    this.calls = new MemberCalls(this.#links, clock);
  }

  #makeLinks(): LeaderLinks {
    const { clock, logger, status } = this.#options.thread;
    return new LeaderLinks({
      leader: () => this.guess.current() ?? this.leader,
      successors: () => this.#successors(),
      connect: (leader) => this.#connect(leader),
      prove: (message) => this.prove(message),
      limits: { ...this.limits, maxMessageBytes: MAX_MESSAGE_BYTES },
      clock,
      slackMs: () => status.get("slackMs"),
      onEcho: (roundTripMs) => this.meter.echoed(roundTripMs),
      silent: ({ id }, silentMs) => {
        const member = this.nameOf(id);
        const address = this.#options.peers.members.member(id)?.forwardingAddr;
        logger.named("forwarding").warn("a member is not responding on a connection: trying another one", {
          member,
          address,
          silentMs: Math.round(silentMs),
        });
      },
      lost: ({ id }, reason) => {
        const leader = this.nameOf(id);
        logger.named("forwarding").debug("lost the connection to the leader", { leader, reason });
      },
    });
  }

  /** This node's Raft ID. */
  get self(): number {
    return this.#options.data.record.incarnation;
  }

  /** @throws ForwardError */
  forward(leader: Leader, request: Request): Promise<RelayedResponse> {
    return this.meter.measure(() => this.#links.forward(leader, request));
  }

  /** Whether this node leads, has applied all that was committed before, and is unsealed. */
  get isLeading(): boolean {
    const { status, barrier } = this.#options.thread;
    return status.isOpenLeader && !barrier.isSealed;
  }

  /** The leader, if it is another node. */
  get leader(): Leader | undefined {
    const { thread, peers } = this.#options;
    const id = thread.status.get("leader");
    if (id === 0 || id === this.self) return undefined;
    const member = peers.members.member(id);
    // Requests contain tokens, so they only go to members whose records the cluster itself has written.
    if (!member || !this.#options.verifier.isGenuine(id)) return undefined;
    return { id, apiAddress: member.apiAddr, isRedirectOnly: member.redirectAddr !== undefined };
  }

  /** Called after a change of the certificate of this node or of the root key. */
  renewLinks(): void {
    this.#links.renew();
  }

  /** Whether all other unsealed members have proved since then that they hold the barrier's keys. */
  haveProvedSince(sinceMs: number): boolean {
    const { peers, thread } = this.#options;
    this.#includesAllUntilMs = thread.clock.monotonicMs() + PROBE_ALL_MS;
    return peers.members.members.every(
      ({ incarnation, isSealed }) =>
        incarnation === this.self || isSealed || this.#links.hasProvedSince(incarnation, sinceMs),
    );
  }

  /** Whether requests can be forwarded to member `id`. */
  reaches(id: number): boolean {
    return this.#links.reaches(id);
  }

  close(): void {
    this.#links.close();
  }

  /** Unsealed voters, which may lead next. While all members have to prove their keys, also the others. */
  #successors(): Leader[] {
    const { peers, verifier, thread } = this.#options;
    const includesAll = thread.clock.monotonicMs() < this.#includesAllUntilMs;
    return peers.members.members.flatMap(({ incarnation, isVoter, isSealed, apiAddr }) => {
      const isIncluded = incarnation !== this.self && (isVoter || includesAll) && !isSealed;
      return isIncluded && verifier.isGenuine(incarnation) ? [{ id: incarnation, apiAddress: apiAddr }] : [];
    });
  }

  #connect({ id }: Leader) {
    const { peers, thread } = this.#options;
    const member = peers.members.member(id);
    const { credentials } = peers;
    return {
      ends: { caller: this.self, receiver: id, callerPin: credentials.pin },
      dial: async () => {
        const address = member && parseMemberAddress(member.forwardingAddr);
        if (!member || !address)
          throw new ForwardError("not-executed", "the address of the leader is unknown");
        const wallMs = thread.clock.wallMs();
        const options = { credentials, ...dialTimeouts(thread.status.get("slackMs")), wallMs };
        return peers.dialer.dial(id, { ...address, pins: member.pins }, options);
      },
    };
  }

  /** Proves that this node holds the root key. `undefined`: the key was wiped meanwhile. */
  prove(message: Uint8Array): Uint8Array | undefined {
    try {
      return this.#options.thread.barrier.withRootKey((rootKey) => forwardingProof(rootKey, message));
    } catch (error) {
      if (error instanceof VaultError && error.code === "sealed") return undefined;
      throw error;
    }
  }

  /** For the log. */
  nameOf(incarnation: number): string {
    return this.#options.peers.members.member(incarnation)?.nodeId ?? String(incarnation);
  }
}
