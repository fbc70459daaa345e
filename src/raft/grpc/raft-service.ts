// The gRPC service that receives peers' streams. A stream starts with a greeting, and is closed if that does
// not match the connection's certificate or this cluster.

import { type Server, type ServerDuplexStream, type ServiceDefinition, status } from "@grpc/grpc-js";
import { whyTooOld } from "#lib/base/version.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import { byteMethod, rejectCall } from "./byte-methods.ts";
import { callerOf } from "./caller.ts";
import { decodeFrame, encodeResponse, type ReceivedFrame } from "./codec/frame-codec.ts";
import type { CallerVerdict } from "./duplicate-processes.ts";
import { LANE_PATHS, LANES, type Lane } from "./lanes.ts";
import type { Greeting, PeerDescription } from "./peer-protocol.ts";
import { FrameError } from "./wire/message-splitter.ts";

/** Starts the error for a second process on a copy of a member's data; the first one's address follows. */
export const RUNS_AT = "another process is this member, and runs at ";

type PeerStream = ServerDuplexStream<Buffer, Buffer>;

const OTHER_LINEAGE = "this node belongs to another lineage of the cluster";

export interface RaftServiceOptions {
  /** The greeting that this node would send to `peer`; `undefined` while it belongs to no cluster. */
  readonly helloTo: (peer: number) => Greeting | undefined;
  readonly lineageId: () => string | undefined;
  readonly facts: () => PeerDescription;
  readonly evaluateCaller: (peer: number, process: number, clusterAddr: string) => CallerVerdict;
  /** Called for each greeting of a member, also before it is rejected. */
  readonly greeted: (peer: number, theirs: Greeting) => void;
  /** Where the process runs that is connected as this peer. */
  readonly addressOf: (peer: number) => string;
  /** A process was rejected, since another one is connected as this peer. */
  readonly impostor: (peer: number, facts: PeerDescription | undefined) => void;
  /** A stream of this peer was accepted. @param source its IP address, unless it has closed already */
  readonly opened: (peer: number, source: string | undefined) => void;
  readonly received: (peer: number, batch: PeerBatch) => void;
  readonly learned: (peer: number, facts: PeerDescription) => void;
  readonly malformed: (peer: number, reason: string) => void;
  /** A stream without a greeting is closed after this time. */
  readonly helloMs: number;
}

export class RaftService {
  readonly #options: RaftServiceOptions;
  /** The newest stream of each peer in each lane: an older one is left over from a connection that broke. */
  readonly #streams = new Map<string, PeerStream>();

  constructor(options: RaftServiceOptions) {
    this.#options = options;
  }

  addTo(server: Server): void {
    server.addService(DEFINITION, {
      messages: (stream: PeerStream) => this.#accept(stream, "messages"),
      heartbeats: (stream: PeerStream) => this.#accept(stream, "heartbeats"),
    });
  }

  #accept(stream: PeerStream, lane: Lane): void {
    const peer = callerOf(stream.metadata)?.member;
    if (peer === undefined) {
      rejectCall(stream, status.PERMISSION_DENIED, "for members only");
      return;
    }
    let agreed: Greeting | undefined;
    const late = setTimeout(
      () => rejectCall(stream, status.DEADLINE_EXCEEDED, "no handshake was received"),
      this.#options.helloMs,
    );
    stream.on("data", (bytes: Buffer) => {
      const frame = this.#decode(peer, stream, bytes);
      if (frame === undefined) return;
      if (agreed === undefined) {
        if (!this.#agree(peer, stream, frame)) return;
        agreed = frame.hello;
        clearTimeout(late);
        this.#replace(`${peer}/${lane}`, stream);
      } else if (agreed.lineageId !== this.#options.lineageId()) {
        // This node has followed a failover since, and the peer's entries belong to the replaced log.
        rejectCall(stream, status.FAILED_PRECONDITION, OTHER_LINEAGE);
        return;
      }
      if (frame.facts !== undefined) this.#options.learned(peer, frame.facts);
      if (frame.batch !== undefined) this.#options.received(peer, frame.batch);
    });
    const gone = (): void => {
      clearTimeout(late);
      if (this.#streams.get(`${peer}/${lane}`) === stream) this.#streams.delete(`${peer}/${lane}`);
    };
    stream.on("end", () => stream.end());
    // Node reports a broken connection as "cancelled", without an "error" event.
    stream.on("cancelled", gone);
    stream.on("close", gone);
    stream.on("error", gone);
  }

  #decode(peer: number, stream: PeerStream, bytes: Buffer): ReceivedFrame | undefined {
    try {
      return decodeFrame(bytes);
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.#options.malformed(peer, error.message);
      rejectCall(stream, status.INVALID_ARGUMENT, error.message);
      return undefined;
    }
  }

  #agree(peer: number, stream: PeerStream, { hello, facts }: ReceivedFrame): boolean {
    if (hello !== undefined) this.#options.greeted(peer, hello);
    const own = this.#options.helloTo(peer);
    const fault =
      own === undefined
        ? "this node is in no cluster"
        : (disagreement(own, hello) ?? whyTooOld(facts?.version));
    if (fault !== undefined || own === undefined) {
      rejectCall(stream, status.FAILED_PRECONDITION, fault ?? "");
      return false;
    }
    const verdict = this.#options.evaluateCaller(peer, hello?.process ?? 0, facts?.clusterAddr ?? "");
    if (verdict === "unclear") {
      rejectCall(
        stream,
        status.UNAVAILABLE,
        "checking whether this member is still running as another process or at its former address",
      );
      return false;
    }
    if (verdict === "impostor") {
      this.#options.impostor(peer, facts);
      const place = this.#options.addressOf(peer);
      rejectCall(stream, status.ALREADY_EXISTS, `${RUNS_AT}${place}`);
      return false;
    }
    stream.write(Buffer.from(encodeResponse(own, this.#options.facts())));
    // grpc-js appends the port, and puts no brackets around an IPv6 address.
    this.#options.opened(peer, /^(.+):\d+$/.exec(stream.getPeer())?.[1]);
    return true;
  }

  #replace(name: string, stream: PeerStream): void {
    const before = this.#streams.get(name);
    this.#streams.set(name, stream);
    if (before !== undefined) rejectCall(before, status.ABORTED, "a newer stream took its place");
  }
}

/** @param own the greeting that this node would send to the caller */
function disagreement(own: Greeting, theirs: Greeting | undefined): string | undefined {
  if (theirs === undefined) return "the stream does not begin with a greeting";
  if (theirs.clusterId !== own.clusterId) return "this is a member of another cluster";
  if (theirs.lineageId !== own.lineageId) return OTHER_LINEAGE;
  if (theirs.from !== own.to) return "the certificate is another member's";
  if (theirs.to !== own.from) return "the stream is for another node";
  return undefined;
}

const DEFINITION: ServiceDefinition = Object.fromEntries(
  LANES.map((lane) => [lane, byteMethod(LANE_PATHS[lane], "request", "response")]),
);
