// Lists and reads the scheduled snapshots on another member's disk (`Snapshots` in proto/cluster.proto).
import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { type Server, type ServerWritableStream, status } from "@grpc/grpc-js";
import { parseMemberAddress } from "#lib/address/host-port.ts";
import type { Clock } from "#lib/base/clock.ts";
import { coffer } from "#proto/cluster.js";
import { byteMethod, rejectCall } from "#raft/grpc/byte-methods.ts";
import { callerOf } from "#raft/grpc/caller.ts";
import type { ClusterMembers } from "../cluster-view.ts";
import type { MemberDialer } from "./member-dialer.ts";
import type { MemberService } from "./member-port.ts";
import type { NodeCredentials } from "./node-credentials.ts";
import { dialTimeouts } from "./pinned-dial.ts";
import { messagesOf } from "./streamed-call.ts";

const { SnapshotFile, SnapshotPart, SnapshotRequest } = coffer.cluster.v1;

const LIST = "/coffer.cluster.v1.Snapshots/List";
const READ = "/coffer.cluster.v1.Snapshots/Read";
const MAX_MESSAGE_BYTES = 1024 * 1024;
/** Longer than a member waits for its directory, so that its own error arrives. */
const SILENCE_MS = 15_000;

/** The snapshots that one node reaches. */
export interface SnapshotFiles {
  list(schedule: string): Promise<readonly { readonly url: string; readonly takenMs: number }[]>;
  open(schedule: string, url: string): AsyncIterable<Uint8Array>;
}

type Call = ServerWritableStream<Buffer, Buffer>;
type Respond = (request: InstanceType<typeof SnapshotRequest>) => AsyncIterable<Uint8Array>;

export function snapshotFileService(own: SnapshotFiles): MemberService {
  const list: Respond = async function* ({ schedule }) {
    for (const file of await own.list(schedule)) yield SnapshotFile.encode(file).finish();
  };
  const read: Respond = async function* ({ schedule, url }) {
    for await (const bytes of own.open(schedule, url)) yield SnapshotPart.encode({ bytes }).finish();
  };
  return {
    addTo: (server: Server) =>
      server.addService(
        { list: byteMethod(LIST, "response"), read: byteMethod(READ, "response") },
        { list: (call: Call) => void serve(call, list), read: (call: Call) => void serve(call, read) },
      ),
  };
}

async function serve(call: Call, respond: Respond): Promise<void> {
  if (callerOf(call.metadata)?.member === undefined)
    return rejectCall(call, status.PERMISSION_DENIED, "for members only");
  async function* buffers(): AsyncGenerator<Buffer> {
    for await (const message of respond(SnapshotRequest.decode(call.request))) yield Buffer.from(message);
  }
  try {
    await pipeline(buffers, call as Writable, { end: false });
    call.end();
  } catch (error) {
    rejectCall(call, status.UNAVAILABLE, (error as Error).message);
  }
}

export interface Peers {
  readonly members: Pick<ClusterMembers, "named">;
  readonly dialer: Pick<MemberDialer, "dial">;
  readonly credentials: NodeCredentials;
}

/** Both functions throw an Error if the member is down or sealed, or its version lacks the service. */
export function snapshotFilesOf(node: string, peers: Peers, clock: Pick<Clock, "wallMs">): SnapshotFiles {
  async function* call(path: string, fields: { schedule: string; url?: string }): AsyncGenerator<Uint8Array> {
    const member = peers.members.named(node);
    const address = member && parseMemberAddress(member.forwardingAddr);
    if (!address || !member.isConnected) throw new Error("the node is not connected");
    const dial = { credentials: peers.credentials, ...dialTimeouts(0), wallMs: clock.wallMs() };
    yield* messagesOf({
      socket: await peers.dialer.dial(member.incarnation, { ...address, pins: member.pins }, dial),
      path,
      request: SnapshotRequest.encode(fields).finish(),
      maxMessageBytes: MAX_MESSAGE_BYTES,
      silenceMs: SILENCE_MS,
      errorOf: (reason) => new Error(reason),
    });
  }
  return {
    list: (schedule) => Array.fromAsync(call(LIST, { schedule }), (bytes) => SnapshotFile.decode(bytes)),
    async *open(schedule, url) {
      for await (const bytes of call(READ, { schedule, url })) yield SnapshotPart.decode(bytes).bytes;
    },
  };
}
