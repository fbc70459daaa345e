// The cluster's side of joining: issues challenges and verifies the responses. It keeps no state in between,
// so a leader can verify the response to its predecessor's challenge.
import type { Transaction } from "#core/state/transaction.ts";
import { parseMemberAddress } from "#lib/address/host-port.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { type MemberView, readClusterState } from "../cluster-view.ts";
import type { ClusterDependencies, MembershipDependencies } from "../dependencies.ts";
import { type Member, markRemoved, memberKey, memberRecord, writeMember } from "../member.ts";
import type { MembershipChanges, MembershipSteps } from "../membership-changes.ts";
import { isPin } from "../network/node-credentials.ts";
import {
  type Acceptance,
  type ChallengedNode,
  createChallenge,
  isJoinProof,
  type JoinRequest,
  type JoinResponse,
  joinKey,
  openChallenge,
  proveAcceptance,
} from "./join-protocol.ts";

interface JoinSecret {
  readonly secret: Uint8Array;
  /** The secret, wrapped by the cluster's seal. */
  readonly blob: Uint8Array;
  readonly seal: { readonly type: string; readonly shares: number; readonly threshold: number };
}

export interface AdmissionOptions {
  readonly thread: MembershipDependencies;
  readonly cluster: ClusterDependencies;
  readonly changes: MembershipChanges;
  /** @throws VaultError when the seal cannot be used now */
  readonly makeJoinSecret: () => Promise<JoinSecret>;
}

/** A member without a connection counts as gone after this silence. */
const SILENCE_MS = 5000;
const POLL_MS = 100;
const MAX_ADDRESS_CHARS = 300;

export class Admission {
  readonly #options: AdmissionOptions;

  constructor(options: AdmissionOptions) {
    this.#options = options;
  }

  /** @throws VaultError */
  async challenge(node: ChallengedNode): Promise<JsonObject> {
    const { thread, makeJoinSecret } = this.#options;
    requirePin(node.pin);
    const { secret, blob, seal } = await makeJoinSecret();
    return {
      challenge: createChallenge(thread.barrier, node, { secret, nowMs: thread.logTimeMs() }),
      seal_config: {
        type: seal.type,
        secret_shares: seal.shares,
        secret_threshold: seal.threshold,
      },
      sealed_secret: encodeBase64(blob),
    };
  }

  /** @throws VaultError invalid_request when the proof is wrong */
  async answer(answer: JoinResponse): Promise<JsonObject> {
    const request = joinRequestOf(answer);
    const key = this.#provenKey(answer, request);
    try {
      await this.#options.changes.run(
        (transaction, { members }) => this.#decide(transaction, members, request),
        {
          request: { path: "sys/storage/raft/join", operation: "update" },
          targets: [{ type: "server_id", id: request.nodeId }],
        },
      );
      return await this.#acceptance(key, answer.challenge, request);
    } finally {
      key.fill(0);
    }
  }

  /** The key of the proofs. @throws VaultError unless the response proves that the node knows it */
  #provenKey({ challenge, serverId, pin, answer }: JoinResponse, request: JoinRequest): Uint8Array {
    const { barrier, logTimeMs } = this.#options.thread;
    const proof = decodeBase64(answer);
    const secret = proof && openChallenge(barrier, challenge, { serverId, pin, nowMs: logTimeMs() });
    const key = secret && joinKey(secret);
    secret?.fill(0);
    if (!key || !isJoinProof(key, proof, challenge, request)) {
      throw new VaultError("invalid_request", "invalid answer given");
    }
    return key;
  }

  async #acceptance(key: Uint8Array, challenge: string, request: JoinRequest): Promise<JsonObject> {
    const { status, ...view } = await readClusterState(this.#options.cluster.consensus);
    if (!view.ids) throw new VaultError("internal", "an initialized cluster has an ID");
    const { recoveredFrom, ...ids } = view.ids;
    const acceptance = { ...ids, index: status.membersIndex, members: view.members };
    const prove = (what: Acceptance): string =>
      encodeBase64(proveAcceptance(key, { challenge, request }, what));
    return {
      cluster_id: view.ids.clusterId,
      lineage_id: view.ids.lineageId,
      index: String(acceptance.index),
      peers: view.members.map(peerBody),
      proof: prove(acceptance),
      ...(recoveredFrom && {
        recovered_from: [...recoveredFrom],
        recovery_proof: prove({ ...acceptance, recoveredFrom }),
      }),
    };
  }

  /** @returns `undefined` if the membership is unchanged. @throws VaultError if the node may not join */
  async #decide(
    transaction: Transaction,
    members: readonly MemberView[],
    request: JoinRequest,
  ): Promise<MembershipSteps | undefined> {
    const { incarnation, nodeId, site, clusterAddr, forwardingAddr, pins, isNonVoter } = request;
    const stored = this.#options.thread.store.get(memberKey(incarnation));
    const known = stored && memberRecord.decode(stored.value);
    const contact = { incarnation, clusterAddr, forwardingAddr, pins };
    if (known) {
      if (known.clusterAddr !== clusterAddr) await this.#requireNoCopy(known);
      return rejoin(transaction, { ...known, ...contact }, known);
    }
    const namesake = members.find((member) => member.nodeId === nodeId);
    if (namesake && (await this.#isReachable(namesake))) {
      const message = `a node with the id "${nodeId}" is a member, and can be reached`;
      throw new VaultError("invalid_request", message);
    }
    const wantsVote = !isNonVoter;
    writeMember(transaction, { ...contact, nodeId, site, wantsVote, joinedAtMs: transaction.nowMs });
    if (!namesake) return [{ action: "add-learner", nodeId: incarnation }];
    markRemoved(transaction, namesake);
    // The node replaces a lost voter immediately: until it votes, the cluster is one voter short.
    const action = namesake.isVoter && wantsVote && namesake.site === site ? "add-voter" : "add-learner";
    return [
      { action: "remove", nodeId: namesake.incarnation },
      { action, nodeId: incarnation },
    ];
  }

  /** @throws VaultError if the node has a copy of a running member's data */
  async #requireNoCopy(known: Member): Promise<void> {
    if (!(await this.#isReachable(known))) return;
    const { nodeId, clusterAddr } = known;
    throw new VaultError(
      "invalid_request",
      `this data directory was copied from the member "${nodeId}", which runs at ${clusterAddr}: empty it to join as a new node`,
    );
  }

  /**
   * Waits out the silence period, since an operator who replaces a node has often just stopped the old one.
   * Also true when this node cannot tell because it no longer leads.
   */
  async #isReachable({
    incarnation,
    joinedAtMs,
  }: Pick<Member, "incarnation" | "joinedAtMs">): Promise<boolean> {
    const { thread, cluster } = this.#options;
    // A member that has just joined has not connected yet. A restore can move log time back.
    const ageMs = Math.max(0, thread.logTimeMs() - joinedAtMs);
    for (let waitedMs = 0; waitedMs <= SILENCE_MS; waitedMs += POLL_MS) {
      const { progress, isOpenLeader, leader } = await cluster.consensus.call("clusterStatus");
      const found = progress.find((member) => member.incarnation === incarnation);
      // The leader has no connection to itself.
      if (incarnation === leader || !isOpenLeader || found?.isConnected) return true;
      if ((found?.heardMsAgo ?? ageMs + waitedMs) >= SILENCE_MS) return false;
      await thread.pause(POLL_MS);
    }
    return true;
  }
}

/** Handles a member that joins again, perhaps at another address. */
function rejoin(transaction: Transaction, member: Member, known: Member): MembershipSteps | undefined {
  if (known.removedAtMs === undefined && JSON.stringify(member) === JSON.stringify(known)) return undefined;
  writeMember(transaction, member);
  return [{ action: "update", nodeId: member.incarnation }];
}

/** @throws VaultError invalid_request naming the wrong field */
function joinRequestOf(answer: JoinResponse): JoinRequest {
  const { serverId, clusterAddr, forwardingAddr, pin, isNonVoter } = answer;
  const incarnation = Number(answer.incarnation);
  if (!/^\d{1,16}$/.test(answer.incarnation) || !Number.isSafeInteger(incarnation) || incarnation === 0) {
    throw new VaultError("invalid_request", "incarnation: expected a whole number");
  }
  for (const [name, address] of [
    ["cluster_addr", clusterAddr],
    ["forwarding_addr", forwardingAddr],
  ] as const) {
    if (address.length > MAX_ADDRESS_CHARS || !parseMemberAddress(address)) {
      throw new VaultError("invalid_request", `${name}: expected host:port`);
    }
  }
  requirePin(pin);
  const site = answer.site || undefined;
  return { incarnation, nodeId: serverId, site, clusterAddr, forwardingAddr, pins: [pin], isNonVoter };
}

function requirePin(pin: string): void {
  if (!isPin(pin))
    throw new VaultError("invalid_request", "certificate_sha256: expected 64 hexadecimal digits");
}

function peerBody({ incarnation, nodeId, clusterAddr, forwardingAddr, pins }: MemberView) {
  return {
    incarnation: String(incarnation),
    node_id: nodeId,
    cluster_addr: clusterAddr,
    forwarding_addr: forwardingAddr,
    certificates_sha256: [...pins],
  };
}
