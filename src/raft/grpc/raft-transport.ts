// Raft's messages over gRPC: this node dials two links to each member, and accepts the members' streams.
import type { Server } from "@grpc/grpc-js";
import type { PeerBatch, Transport } from "#raft/node/ports.ts";
import { DEFAULT_LINK_LIMITS, type LinkLimits } from "./link-limits.ts";
import { Peer } from "./peer.ts";
import type { PeerLinkOptions } from "./peer-link.ts";
import type { Greeting, Lineage, PeerView } from "./peer-protocol.ts";
import { RaftService } from "./raft-service.ts";
import type { TransportEvents } from "./transport-events.ts";

export interface RaftTransportOptions
  extends Pick<PeerLinkOptions, "facts" | "dialer" | "clock" | "random" | "slackMs"> {
  /** This node's Raft ID. */
  readonly self: number;
  /** `undefined` while this node knows of no cluster. */
  readonly cluster: () => Lineage | undefined;
  /** The `host:port` at which the peer accepts other members, as far as this node knows. */
  readonly addressOf: (peer: number) => string | undefined;
  readonly events: TransportEvents;
  readonly limits?: Partial<LinkLimits>;
}

const MAX_PROCESS = 2 ** 48;

export class RaftTransport implements Transport {
  readonly #options: RaftTransportOptions;
  readonly #limits: LinkLimits;
  readonly #peers = new Map<number, Peer>();
  readonly #process: number;

  constructor(options: RaftTransportOptions) {
    this.#options = options;
    this.#limits = { ...DEFAULT_LINK_LIMITS, ...options.limits };
    this.#process = 1 + options.random(MAX_PROCESS);
  }

  /** The largest message that the gRPC server must let through. */
  get maxFrameBytes(): number {
    return this.#limits.maxFrameBytes;
  }

  /** Accepts peers' streams on `server`, which must identify its callers (`service/caller.ts`). */
  addTo(server: Server): void {
    const { events, facts, addressOf } = this.#options;
    new RaftService({
      facts,
      greeted: (peer, theirs) => events.greeted(peer, theirs),
      helloMs: this.#limits.maxHelloMs,
      helloTo: (peer) => this.#helloTo(peer),
      lineageId: () => this.#options.cluster()?.lineageId,
      evaluateCaller: (peer, process, clusterAddr) => {
        const hasMoved = clusterAddr !== "" && clusterAddr !== addressOf(peer);
        return this.#peers.get(peer)?.evaluateCaller({ process, hasMoved }) ?? "welcome";
      },
      addressOf: (peer) => addressOf(peer) ?? "an unknown address",
      impostor: (peer, theirs) => events.impostor(peer, theirs),
      opened: (peer, source) => {
        if (source !== undefined) events.accepted(peer, source);
        this.#peers.get(peer)?.hurry();
      },
      received: (peer, batch) => {
        this.#peers.get(peer)?.heard();
        events.received(peer, batch);
      },
      learned: (peer, learned) => this.#peers.get(peer)?.learn(learned),
      malformed: (peer, reason) => events.malformed(peer, reason),
    }).addTo(server);
  }

  setPeers(peers: Iterable<number>): void {
    const wanted = new Set(peers);
    wanted.delete(this.#options.self);
    for (const [id, peer] of this.#peers) {
      if (wanted.has(id)) continue;
      peer.close();
      this.#peers.delete(id);
    }
    for (const id of wanted) if (!this.#peers.has(id)) this.#peers.set(id, this.#peer(id));
  }

  get peers(): ReadonlyMap<number, PeerView> {
    return new Map([...this.#peers].map(([id, peer]) => [id, peer.view]));
  }

  view(peer: number): PeerView | undefined {
    return this.#peers.get(peer)?.view;
  }

  /** Dropped if `peer` is not a member: Raft may name one that has just left. */
  send(peer: number, batch: PeerBatch): void {
    this.#peers.get(peer)?.send(batch);
  }

  /** This node's facts have changed. */
  announce(): void {
    for (const peer of this.#peers.values()) peer.announce();
  }

  /** Call when the peer's address or this node's cluster epoch has changed. */
  restart(peer: number): void {
    this.#peers.get(peer)?.restart();
  }

  /** This node's certificate has changed. */
  renew(): void {
    for (const peer of this.#peers.values()) peer.renew();
  }

  close(): void {
    for (const peer of this.#peers.values()) peer.close();
    this.#peers.clear();
  }

  #helloTo(peer: number): Greeting | undefined {
    const cluster = this.#options.cluster();
    return cluster && { ...cluster, from: this.#options.self, to: peer, process: this.#process };
  }

  #peer(peer: number): Peer {
    const { facts, dialer, events, clock, random, slackMs } = this.#options;
    const hello = (): Greeting | undefined => this.#helloTo(peer);
    return new Peer({ peer, facts, dialer, events, clock, random, slackMs, hello, limits: this.#limits });
  }
}
