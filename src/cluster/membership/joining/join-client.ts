// The joining node's client for a member's API.

import { decodeBase64, encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { whyTooOld } from "#lib/base/version.ts";
import { isJsonObject, type Json, type JsonObject } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { type Acceptance, type JoinRequest, joinKey, proveAcceptance, proveJoin } from "./join-protocol.ts";
import type { JoinTarget, NodeContact, SelfInitVote } from "./join-target.ts";

export interface JoinChallenge {
  readonly challenge: string;
  readonly sealType: string;
  readonly shares: number;
  readonly threshold: number;
  /** A secret that only the cluster's seal can unwrap. The response must prove knowledge of it. */
  readonly sealed: Uint8Array;
}

export const JOIN_TIMEOUT_MS = 10_000;
/** A load balancer may also list nodes that have not joined. This many tries pass all of them in turn. */
const MAX_TRIES = 7;
const MAX_RESPONSE_BYTES = 1024 * 1024;
const CHALLENGE = "sys/storage/raft/bootstrap/challenge";
const RESPONSE = "sys/storage/raft/bootstrap/answer";
const CONTACT = "sys/storage/raft/bootstrap/contact";

export class JoinClient implements Disposable {
  readonly #client: VaultClient;

  /** @throws TypeError when the address is not valid */
  constructor(target: JoinTarget, timeoutMs = JOIN_TIMEOUT_MS) {
    this.#client = new VaultClient({
      address: target.leaderApiAddr,
      tls: tlsOf(target),
      timeoutMs,
      retries: 0,
      maxResponseBytes: MAX_RESPONSE_BYTES,
    });
  }

  /** @throws ApiError, TransportError, TypeError */
  async contact(): Promise<NodeContact> {
    const envelope = await this.#client.read(CONTACT);
    if (!isJsonObject(envelope?.data)) throw noResponse(CONTACT);
    const { incarnation, node_id: nodeId, cluster_addr: clusterAddr, self_init: vote } = envelope.data;
    return {
      incarnation: Number(incarnation),
      nodeId: String(nodeId),
      clusterAddr: String(clusterAddr),
      ...(isJsonObject(vote) && { selfInit: voteOf(vote) }),
    };
  }

  /** @throws ApiError, TransportError; TypeError when the response is malformed, or the cluster too old */
  async challenge(
    { nodeId, pins }: Pick<JoinRequest, "nodeId" | "pins">,
    maxTries = MAX_TRIES,
  ): Promise<JoinChallenge> {
    const data = await this.#ask(
      CHALLENGE,
      { server_id: nodeId, certificate_sha256: pins[0] ?? "" },
      maxTries,
    );
    const { challenge, seal_config: config } = data;
    await this.#requireRecentVersion();
    const sealed = decodeBase64(String(data.sealed_secret ?? ""));
    if (typeof challenge !== "string" || !isJsonObject(config) || !sealed?.length)
      throw noResponse(CHALLENGE);
    return {
      challenge,
      sealed,
      sealType: String(config.type),
      shares: Number(config.secret_shares),
      threshold: Number(config.secret_threshold),
    };
  }

  /**
   * Proves knowledge of the secret, and checks the cluster's proof of the same.
   * @param secret the opened secret of the challenge
   * @throws ApiError, TransportError; TypeError when the cluster's proof is missing or wrong
   */
  async answer(challenge: string, request: JoinRequest, secret: Uint8Array): Promise<Acceptance> {
    const key = joinKey(secret);
    try {
      const data = await this.#ask(RESPONSE, {
        server_id: request.nodeId,
        challenge,
        answer: encodeBase64(proveJoin(key, challenge, request)),
        incarnation: String(request.incarnation),
        cluster_addr: request.clusterAddr,
        forwarding_addr: request.forwardingAddr,
        certificate_sha256: request.pins[0] ?? "",
        non_voter: request.isNonVoter,
        ...(request.site !== undefined && { site: request.site }),
      });
      const acceptance = acceptanceOf(data);
      const sent = acceptance.recoveredFrom ? data.recovery_proof : data.proof;
      const proof = decodeBase64(String(sent)) ?? new Uint8Array(0);
      if (!equalSecrets(proof, proveAcceptance(key, { challenge, request }, acceptance))) {
        throw new TypeError("the responding server does not hold the cluster's seal");
      }
      return acceptance;
    } finally {
      key.fill(0);
    }
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  /** A listener may redact its version. Then the members reject each other after the join. */
  async #requireRecentVersion(): Promise<void> {
    const status = await this.#client.json({ method: "GET", path: "sys/seal-status" }).catch(() => undefined);
    const reason = isJsonObject(status) && whyTooOld(String(status.coffer_version));
    if (reason) throw new TypeError(reason);
  }

  async #ask(path: string, body: JsonObject, maxTries = MAX_TRIES): Promise<JsonObject> {
    for (let tries = 1; ; tries++) {
      try {
        const envelope = await this.#client.write(path, body);
        if (!isJsonObject(envelope?.data)) throw noResponse(path);
        return envelope.data;
      } catch (error) {
        // A sealed node closes the connection, so the next try is balanced again.
        if (!isSealedNode(error) || tries >= maxTries) throw error;
      }
    }
  }
}

/** An uninitialized node responds in the same way. */
export function isSealedNode(error: unknown): boolean {
  return error instanceof ApiError && error.status === 503 && error.errors.includes("Vault is sealed");
}

function voteOf({ has_cluster: hasCluster, site, candidate }: JsonObject): SelfInitVote {
  return {
    hasCluster: hasCluster !== false,
    site: site ? String(site) : undefined,
    candidate: candidate ? Number(candidate) : undefined,
  };
}

/** The error as one sentence, for log and API. */
export function reasonOf(error: unknown): string {
  if (error instanceof ApiError) return error.errors.join("; ") || `status ${error.status}`;
  return error instanceof Error ? error.message : String(error);
}

function tlsOf({ caCert, clientCert, clientKey, tlsServerName }: JoinTarget): TlsSettings {
  return {
    ...(caCert !== "" && { caBytes: utf8(caCert) }),
    ...(clientCert !== "" && { certificateBytes: utf8(clientCert), keyBytes: utf8(clientKey) }),
    ...(tlsServerName !== "" && { serverName: tlsServerName }),
  };
}

/** @throws TypeError */
function acceptanceOf(data: JsonObject): Acceptance {
  const { cluster_id: clusterId, lineage_id: lineageId, index, peers } = data;
  if (typeof clusterId !== "string" || typeof lineageId !== "string" || !Array.isArray(peers)) {
    throw noResponse(RESPONSE);
  }
  const recovery = Array.isArray(data.recovered_from) && { recoveredFrom: data.recovered_from.map(String) };
  return { clusterId, lineageId, index: Number(index), members: peers.map(contactOf), ...recovery };
}

function contactOf(peer: Json) {
  if (!isJsonObject(peer) || !Array.isArray(peer.certificates_sha256)) throw noResponse(RESPONSE);
  return {
    incarnation: Number(peer.incarnation),
    clusterAddr: String(peer.cluster_addr),
    forwardingAddr: String(peer.forwarding_addr),
    pins: peer.certificates_sha256.map(String),
  };
}

function noResponse(path: string): TypeError {
  return new TypeError(`this version cannot parse the response to ${path}`);
}
