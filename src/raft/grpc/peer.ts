// The connection to one peer: its two links, and this node's observations of it.
import type { PeerBatch } from "#raft/node/ports.ts";
import { splitBatch } from "./codec/frame-codec.ts";
import { type Caller, type CallerVerdict, DuplicateProcesses } from "./duplicate-processes.ts";
import { LANES, type Lane } from "./lanes.ts";
import { type LinkEvents, PeerLink, type PeerLinkOptions } from "./peer-link.ts";
import type { PeerDescription, PeerView } from "./peer-protocol.ts";
import type { TransportEvents } from "./transport-events.ts";

export interface PeerOptions extends Omit<PeerLinkOptions, "lane" | "events" | "announcements"> {
  readonly events: TransportEvents;
}

export class Peer {
  readonly #options: PeerOptions;
  readonly #links: Readonly<Record<Lane, PeerLink>>;
  #facts: PeerDescription | undefined;
  #heardAtMs: number | undefined;
  #announcements = 0;
  #pingedAtMs = 0;
  #roundTripMs: number | undefined;
  readonly #rivals: DuplicateProcesses;

  constructor(options: PeerOptions) {
    this.#options = options;
    this.#rivals = new DuplicateProcesses(options.clock, options.limits.pingMs);
    const shared = { ...options, events: this.#linkEvents(), announcements: () => this.#announcements };
    this.#links = {
      messages: new PeerLink({ ...shared, lane: "messages" }),
      heartbeats: new PeerLink({ ...shared, lane: "heartbeats" }),
    };
  }

  get view(): PeerView {
    return {
      isConnected: this.#links.heartbeats.isUp && this.#links.messages.isUp,
      heardAtMs: this.#heardAtMs,
      reachedAtMs: this.#heardAtMs && Math.max(this.#heardAtMs, this.#pingedAtMs),
      roundTripMs: this.#roundTripMs,
      facts: this.#facts,
    };
  }

  send(batch: PeerBatch): void {
    const { peer, events, limits } = this.#options;
    let isWhole = true;
    for (const { lane, encode } of splitBatch(batch, limits.frameBytes)) {
      const link = this.#links[lane];
      // Nothing is encoded for a link that is down.
      if (!link.isUp || !link.send(encode())) isWhole = false;
    }
    if (!isWhole) events.unreachable(peer);
  }

  /** The peer has called, or sent a message. */
  heard(): void {
    this.#heardAtMs = this.#options.clock.monotonicMs();
  }

  /** The peer has sent its facts on one of its own streams. */
  learn(facts: PeerDescription): void {
    this.#announcements++;
    this.#setFacts(facts);
  }

  #setFacts(facts: PeerDescription): void {
    this.#facts = facts;
    this.#options.events.facts(this.#options.peer, facts);
  }

  /** Whether the process may call as this peer: a second one on a copy of the peer's data may not. */
  evaluateCaller(caller: Caller): CallerVerdict {
    const responding = LANES.map((lane) => this.#links[lane].responding);
    return this.#rivals.evaluate(caller, responding);
  }

  announce(): void {
    for (const lane of LANES) this.#links[lane].announce();
  }

  hurry(): void {
    for (const lane of LANES) this.#links[lane].hurry();
  }

  restart(): void {
    for (const lane of LANES) this.#links[lane].restart();
  }

  renew(): void {
    for (const lane of LANES) this.#links[lane].renew();
  }

  close(): void {
    for (const lane of LANES) this.#links[lane].close();
  }

  #linkEvents(): LinkEvents {
    const { peer, events } = this.#options;
    /** Lanes that broke while it is not known yet whether the peer's process is gone. */
    const broken = new Set<Lane>();
    const lastFailures = new Map<Lane, string>();
    return {
      up: (lane, facts) => {
        broken.delete(lane);
        lastFailures.delete(lane);
        this.heard();
        if (facts !== undefined) this.#setFacts(facts);
        events.linkChanged(peer, { lane, isUp: true, reason: "" });
      },
      replaced: () => events.unreachable(peer),
      down: (lane, failure, { reason, wasUp }) => {
        if (wasUp) {
          broken.add(lane);
          events.unreachable(peer);
        }
        if (failure === "refused" && broken.delete(lane)) events.lost(peer);
        if (failure === "not-admitted") events.notAdmitted(peer);
        if (failure === "duplicate") events.duplicate(peer, reason);
        // A repeated failure is reported once.
        if (lastFailures.get(lane) !== failure) events.linkChanged(peer, { lane, isUp: false, reason });
        lastFailures.set(lane, failure);
      },
      roundTrip: (ms) => {
        this.#roundTripMs = ms;
        if (this.#links.heartbeats.isUp) this.#pingedAtMs = this.#options.clock.monotonicMs();
      },
    };
  }
}
