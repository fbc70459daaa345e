// The gRPC service that tells a node its status in the cluster. It is the only one that nodes other than
// members can call: a removed node learns of its removal here, and a primary that has removed its DR
// secondary, or was removed by it, learns of the failover.
import {
  type Server,
  type ServerUnaryCall,
  type ServiceDefinition,
  type sendUnaryData,
  status,
} from "@grpc/grpc-js";
import { coffer } from "#proto/cluster.js";
import { byteMethod } from "#raft/grpc/byte-methods.ts";
import { callerOf } from "#raft/grpc/caller.ts";
import { decodeIntroduction, encodeIntroduction } from "#raft/grpc/codec/frame-codec.ts";
import type { Introduction, Lineage } from "#raft/grpc/peer-protocol.ts";
import { GRPC_OK, GrpcSession } from "#raft/grpc/wire/grpc-session.ts";
import type { MemberStatus } from "../lineage/standing.ts";
import { type DialOptions, type DialTarget, dialPinned } from "./pinned-dial.ts";

const { StandingRequest, StandingReply: StandingResponse } = coffer.cluster.v1;

/** Indexed by their numbers in the protocol. */
const STATUSES: readonly MemberStatus[] = ["stranger", "member", "removed", "undecided"];

export interface MemberStatusRequest extends Introduction {
  readonly incarnation: number;
}

export interface MemberStatusResponse {
  readonly status: MemberStatus;
  /** The responder's lineage, unless it withholds it. */
  readonly lineage?: Lineage | undefined;
  readonly members?: Introduction["members"];
}

const PATH = "/coffer.cluster.v1.Admission/Standing";
/** Room for a few hundred members and past failovers. */
export const MAX_STATUS_BYTES = 65_536;

type StatusHandler = (question: MemberStatusRequest & { readonly pin: string }) => MemberStatusResponse;

export function addMemberStatusService(server: Server, respond: StatusHandler): void {
  server.addService(DEFINITION, {
    standing(call: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>) {
      const pin = callerOf(call.metadata)?.pin;
      const question = decode(call.request);
      if (pin === undefined || question === undefined) {
        done({ code: status.INVALID_ARGUMENT, details: "this is not a valid request" });
        return;
      }
      const { status: found, lineage, members } = respond({ ...question, pin });
      const response = {
        standing: STATUSES.indexOf(found),
        ...(lineage && lineageFields({ lineage, members })),
      };
      done(null, Buffer.from(StandingResponse.encode(response).finish()));
    },
  });
}

function lineageFields(introduction: Introduction) {
  const { clusterId, lineageId, replaced } = introduction.lineage;
  return {
    clusterId,
    lineageId,
    ...(replaced?.length && { introduction: encodeIntroduction(introduction) }),
  };
}

/** @throws FrameError */
function introductionIn(fields: {
  clusterId: string;
  lineageId: string;
  introduction: Uint8Array;
}): Introduction {
  const { clusterId, lineageId, introduction } = fields;
  return decodeIntroduction(introduction) ?? { lineage: { clusterId, lineageId }, members: undefined };
}

function decode(bytes: Buffer): MemberStatusRequest | undefined {
  try {
    const request = StandingRequest.decode(bytes);
    if (request.clusterId.length + request.lineageId.length > 256) return undefined;
    return { ...introductionIn(request), incarnation: request.incarnation };
  } catch {
    return undefined;
  }
}

/** @returns `undefined` without a valid response. @throws DialError */
export async function fetchMemberStatus(
  target: DialTarget,
  question: MemberStatusRequest,
  options: DialOptions,
  dial: typeof dialPinned = dialPinned,
): Promise<MemberStatusResponse | undefined> {
  const socket = await dial(target, options);
  return new Promise((resolve) => {
    let standing: MemberStatusResponse | undefined;
    const session = new GrpcSession({
      socket,
      maxMessageBytes: MAX_STATUS_BYTES,
      onClose: () => {
        clearTimeout(late);
        resolve(standing);
      },
    });
    const late = setTimeout(() => session.destroy(), options.handshakeMs ?? options.timeoutMs);
    const call = session.call(PATH, {
      onMessage: (bytes) => {
        standing = readResponse(bytes);
      },
      onEnd: ({ code }) => {
        if (code !== GRPC_OK) standing = undefined;
        session.destroy();
      },
    });
    call.send(
      StandingRequest.encode({ ...lineageFields(question), incarnation: question.incarnation }).finish(),
    );
    call.end();
  });
}

function readResponse(bytes: Uint8Array): MemberStatusResponse | undefined {
  try {
    const response = StandingResponse.decode(bytes);
    const found = STATUSES[response.standing];
    return found && { status: found, ...(response.lineageId !== "" && introductionIn(response)) };
  } catch {
    return undefined;
  }
}

const DEFINITION: ServiceDefinition = { standing: byteMethod(PATH) };
