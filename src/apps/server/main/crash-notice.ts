// Tells the other members that this node exits because of its own error. It runs on the main thread, and
// needs neither another thread nor a file.
import { setTimeout as delay } from "node:timers/promises";
import { CRASH_NOTICE_PATH } from "#cluster/forwarding/wire/message-codec.ts";
import type { ClusterView, MemberView } from "#cluster/membership/cluster-view.ts";
import { MemberDialer } from "#cluster/membership/network/member-dialer.ts";
import type { NodeCredentials } from "#cluster/membership/network/node-credentials.ts";
import { parseMemberAddress } from "#lib/address/host-port.ts";
import { GrpcSession } from "#raft/grpc/wire/grpc-session.ts";

/** How long a member that does not respond delays the exit. */
const CRASH_NOTICE_MS = 1500;

export interface CrashNoticeOptions {
  /** This node's Raft ID. */
  readonly self: number;
  readonly view: ClusterView;
  readonly credentials: NodeCredentials;
  readonly wallMs: number;
  /** The background work that may have caused the crash, from `encodeMarks`. */
  readonly work: Uint8Array;
}

/** Resolves when the connected members have the notice, or after a time limit. Never rejects. */
export async function sendCrashNotice({
  self,
  view,
  credentials,
  wallMs,
  work,
}: CrashNoticeOptions): Promise<void> {
  const dialer = new MemberDialer();
  for (const route of view.routes ?? []) dialer.suggest(route);
  const tell = async ({ incarnation, forwardingAddr, pins }: MemberView): Promise<void> => {
    const address = parseMemberAddress(forwardingAddr);
    if (!address) return;
    const options = { credentials, timeoutMs: CRASH_NOTICE_MS, wallMs };
    const socket = await dialer.dial(incarnation, { ...address, pins }, options);
    const { promise, resolve } = Promise.withResolvers<unknown>();
    const session = new GrpcSession({ socket, maxMessageBytes: 0, onClose: () => resolve(undefined) });
    const call = session.call(CRASH_NOTICE_PATH, { onMessage: resolve, onEnd: resolve });
    call.send(work);
    call.end();
    await promise;
    session.destroy();
  };
  const awaited = view.members
    .filter(({ incarnation, redirectAddr }) => incarnation !== self && redirectAddr === undefined)
    .map((member) => {
      const told = tell(member).catch(() => {});
      // The failover must not wait for a member that is known to be away.
      return member.isConnected ? told : undefined;
    });
  await Promise.race([Promise.all(awaited), delay(CRASH_NOTICE_MS, undefined, { ref: false })]);
}
