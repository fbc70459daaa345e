// Nodes for tests of what lies between nodes: each with the connections of a member and nothing behind them.
import type { TestContext } from "node:test";
import type { Member } from "#cluster/membership/member.ts";
import type { Lookup } from "#cluster/membership/network/host-lookups.ts";
import type { NodeCredentials } from "#cluster/membership/network/node-credentials.ts";
import { PeerNetwork } from "#cluster/membership/network/peer-network.ts";
import type { Message } from "#raft/core/message.ts";
import type { Lineage, PeerDescription } from "#raft/grpc/peer-protocol.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";
import { nodeCertificate } from "./node-certificate.ts";

export const IDS: Lineage = { clusterId: "c", lineageId: "l" };

interface Events {
  readonly received: { from: number; message: Message }[];
  readonly lost: number[];
  readonly facts: Map<number, PeerDescription>;
  readonly lineages: Map<number, Lineage>;
  /** How often members have greeted it: once for each connection. */
  greetings: number;
  wasRemoved: boolean;
  duplicateOf: string | undefined;
}

export class PeerNode {
  readonly id: number;
  readonly events: Events = {
    received: [],
    lost: [],
    facts: new Map(),
    lineages: new Map(),
    greetings: 0,
    wasRemoved: false,
    duplicateOf: undefined,
  };
  readonly removed = new Map<number, readonly string[]>();
  readonly logger = recordingLogger();
  credentials: NodeCredentials;
  network: PeerNetwork;
  /** As advertised. The node listens on 127.0.0.1. */
  host = "127.0.0.1";
  lookup: Lookup = async () => ["127.0.0.1"];
  port: number;
  pins: readonly string[];

  constructor(id: number, port: number, credentials: NodeCredentials, ids: Lineage) {
    this.id = id;
    this.port = port;
    this.credentials = credentials;
    this.pins = [credentials.pin];
    this.network = this.#open(ids);
  }

  get member(): Member {
    const clusterAddr = `${this.host}:${this.port}`;
    return {
      incarnation: this.id,
      nodeId: `node${this.id}`,
      clusterAddr,
      forwardingAddr: clusterAddr,
      pins: this.pins,
      wantsVote: true,
      joinedAtMs: 0,
    };
  }

  /** Its process ends and another takes its place, perhaps elsewhere. */
  async restart(port = this.port): Promise<void> {
    await this.network.close();
    this.port = port;
    this.network = this.#open(IDS);
    await this.network.listen();
  }

  says(to: PeerNode, term: number): void {
    this.network.send(to.id, { messages: [heartbeat(this.id, to.id, term)], note: NOTE });
  }

  heard(from: PeerNode, term: number): boolean {
    return this.events.received.some(
      (one) => one.from === from.id && "term" in one.message && one.message.term === term,
    );
  }

  #open(ids: Lineage): PeerNetwork {
    const { events } = this;
    return new PeerNetwork({
      self: this.id,
      address: { host: "127.0.0.1", port: this.port },
      credentials: this.credentials,
      cluster: () => ids,
      facts: () => ({
        nodeId: `node${this.id}`,
        site: "",
        apiAddr: "",
        hostname: "h",
        version: "1",
        isSealed: false,
        featureLevel: 1,
        clusterAddr: this.member.clusterAddr,
        forwardingAddr: this.member.forwardingAddr,
        pins: this.pins,
      }),
      nameOf: (peer) => `node${peer}`,
      received: (from, { messages }) => {
        for (const message of messages) events.received.push({ from, message });
      },
      lost: (peer) => events.lost.push(peer),
      unreachable: () => {},
      greeted: (peer, theirs) => {
        events.greetings++;
        events.lineages.set(peer, theirs);
      },
      learned: (peer, facts) => events.facts.set(peer, facts),
      recordOf: (incarnation) => {
        const pins = this.removed.get(incarnation);
        return pins && { pins, removedAtMs: 1 };
      },
      removed: () => {
        events.wasRemoved = true;
      },
      duplicate: (reason) => {
        events.duplicateOf ??= reason;
      },
      lookup: (host) => this.lookup(host),
      slackMs: () => 0,
      clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
      random: (bound) => Math.floor(Math.random() * bound),
      logger: this.logger,
    });
  }
}

export const NOTE: PeerBatch["note"] = {
  electionWishMs: 500,
  electionMs: 500,
  isEligible: true,
  diskRoom: 0,
  logTimeMs: 1,
  isLogTimeWarm: true,
  wallMs: 1,
};

export function heartbeat(from: number, to: number, term: number): Message {
  return { kind: "heartbeat", from, to, term, commit: 0, round: 1 };
}

export async function nodes(t: TestContext, count: number, ids = IDS): Promise<PeerNode[]> {
  const made: PeerNode[] = [];
  for (let id = 1; id <= count; id++) {
    made.push(new PeerNode(id, await freePort(), await nodeCertificate(`node${id}`), ids));
  }
  await Promise.all(made.map((node) => node.network.listen()));
  t.after(() => Promise.all(made.map((node) => node.network.close())));
  return made;
}

export function know(index: number, members: readonly PeerNode[], by: readonly PeerNode[] = members): void {
  for (const node of by)
    node.network.apply(
      index,
      members.map(({ member }) => member),
    );
}

export function connected(all: readonly PeerNode[]): Promise<true> {
  return until("all are connected", () => {
    const pairs = all.flatMap((one) =>
      all.filter((other) => other !== one).map((other) => [one, other] as const),
    );
    return pairs.every(([one, other]) => one.network.view(other.id)?.isConnected) || undefined;
  });
}

/** Says it again until it arrives: a connection may just be breaking. */
export function arrives(from: PeerNode, to: PeerNode, term: number): Promise<true> {
  return until(`node ${to.id} hears node ${from.id}`, () => {
    from.says(to, term);
    return to.heard(from, term) || undefined;
  });
}
