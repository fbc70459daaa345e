// The ports between the transport and its owner: events, and the opening of connections.
import type { PeerBatch } from "#raft/node/ports.ts";
import type { Lineage, PeerDescription } from "./peer-protocol.ts";

/** Each event arrives in a separate turn; the owner records it and acts at the end of its turn. */
export interface TransportEvents {
  received(from: number, batch: PeerBatch): void;
  /** The peer's process is gone: its connection broke, and it refuses new ones. */
  lost(peer: number): void;
  /** Something sent to the peer may not arrive. */
  unreachable(peer: number): void;
  /** The peer has reported its cluster epoch, which may differ from this node's. */
  greeted(peer: number, theirs: Lineage): void;
  /** The peer's greeting from this IP address was accepted. */
  accepted(peer: number, source: string): void;
  facts(peer: number, facts: PeerDescription): void;
  /** The peer responds, but does not accept this node as a member: it may have been removed. */
  notAdmitted(peer: number): void;
  /** The peer is connected to another process with this Raft ID, and has permanently rejected this one. */
  duplicate(peer: number, reason: string): void;
  /** A second process called as the same peer while the first still responds, and was rejected. */
  impostor(peer: number, facts: PeerDescription | undefined): void;
  /** A member sent a message that no correct member sends; its stream was closed. */
  malformed(peer: number, reason: string): void;
  /** For the server's log: the state of the connection to a peer changed. */
  linkChanged(peer: number, change: LinkChange): void;
}

interface LinkChange {
  readonly lane: string;
  readonly isUp: boolean;
  readonly reason: string;
}
