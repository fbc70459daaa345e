// The join protocol. A node requests a challenge, which contains a secret that only the cluster's seal can
// unwrap. Both sides then prove by HMACs that they know the secret. The proofs cover the node's name,
// addresses and certificate, and the members that the cluster names in return.
import type { Barrier } from "#core/barrier/barrier.ts";
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { decodeBase64Url, encodeBase64Url, utf8 } from "#lib/base/bytes.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hkdfExpand, hkdfExtract } from "#lib/crypto/hkdf.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";
import type { MemberContact } from "#raft/grpc/peer-protocol.ts";

export interface JoinRequest extends MemberContact {
  readonly nodeId: string;
  readonly site?: string | undefined;
  readonly isNonVoter: boolean;
}

/** Sent by the cluster to a node that it has admitted. */
export interface Acceptance {
  readonly clusterId: string;
  readonly lineageId: string;
  /** Covered by `recovery_proof`, not by `proof`. */
  readonly recoveredFrom?: readonly string[] | undefined;
  /** Index of the entry that last changed the members. */
  readonly index: number;
  readonly members: readonly MemberContact[];
}

export interface ChallengedNode {
  readonly serverId: string;
  /** Pin of the certificate that the node will present to members. */
  readonly pin: string;
}

/** The body of a request to sys/storage/raft/bootstrap/answer. */
export interface JoinResponse extends ChallengedNode {
  readonly challenge: string;
  /** Base64. */
  readonly answer: string;
  readonly incarnation: string;
  readonly clusterAddr: string;
  readonly forwardingAddr: string;
  readonly site: string;
  readonly isNonVoter: boolean;
}

const HKDF_INFO = utf8("coffer join v2");
const KEY_BYTES = 32;

/** Associated data of the encryption: no other record, and no challenge of another format, is accepted. */
const CHALLENGE_PURPOSE = "join-challenge-2";
const CHALLENGE_VALID_MS = 60_000;
const MAX_CHALLENGE_CHARS = 4096;

/**
 * Creates a challenge that carries all of its issuer's state, encrypted under the barrier. So any unsealed
 * leader can verify the response, and requests for challenges use no memory.
 * @param secret what the node must know to respond
 * @param nowMs log time
 * @throws VaultError sealed
 */
export function createChallenge(
  barrier: Barrier,
  { serverId, pin }: ChallengedNode,
  { secret, nowMs }: { readonly secret: Uint8Array; readonly nowMs: number },
): string {
  const expiresAtMs = Math.floor(nowMs) + CHALLENGE_VALID_MS;
  const content = new ByteWriter(1024).u64(expiresAtMs).text16(serverId).text16(pin).raw(secret).take();
  const encrypted = barrier.encrypt(CHALLENGE_PURPOSE, content);
  content.fill(0);
  return encodeBase64Url(encrypted);
}

/**
 * @returns the secret, which the caller wipes; `undefined` unless this cluster issued the challenge for this
 * node and it is still valid
 * @throws VaultError sealed
 */
export function openChallenge(
  barrier: Barrier,
  challenge: string,
  { serverId, pin, nowMs }: ChallengedNode & { readonly nowMs: number },
): Uint8Array | undefined {
  if (challenge.length > MAX_CHALLENGE_CHARS) return undefined;
  const record = decodeBase64Url(challenge);
  const bytes = record && barrier.tryDecrypt(CHALLENGE_PURPOSE, record);
  if (bytes === undefined) return undefined;
  const content = new ByteReader(bytes);
  const isInTime = nowMs <= content.u64();
  const isForNode = content.text16() === serverId && content.text16() === pin;
  // A copy: the decrypted bytes may be a Buffer, whose `slice` shares its memory.
  const secret = new Uint8Array(content.raw(content.remaining));
  bytes.fill(0);
  if (isInTime && isForNode) return secret;
  secret.fill(0);
  return undefined;
}

/** The key of both proofs, which the caller wipes. */
export function joinKey(secret: Uint8Array): Uint8Array {
  return hkdfExpand(hkdfExtract(secret), HKDF_INFO, KEY_BYTES);
}

export function proveJoin(key: Uint8Array, challenge: string, request: JoinRequest): Uint8Array {
  return hmacSha256(key, requestText(challenge, request));
}

export function isJoinProof(
  key: Uint8Array,
  proof: Uint8Array,
  challenge: string,
  request: JoinRequest,
): boolean {
  return equalSecrets(proof, proveJoin(key, challenge, request));
}

/** The cluster's proof. It covers the request, so that it is valid for no other. */
export function proveAcceptance(
  key: Uint8Array,
  asked: { readonly challenge: string; readonly request: JoinRequest },
  acceptance: Acceptance,
): Uint8Array {
  const text = JSON.stringify([
    "accepted",
    requestText(asked.challenge, asked.request),
    acceptanceText(acceptance),
  ]);
  return hmacSha256(key, text);
}

function requestText(challenge: string, request: JoinRequest): string {
  const { nodeId, isNonVoter, site } = request;
  const text = ["join", challenge, nodeId, contactFields(request), isNonVoter];
  return JSON.stringify(site === undefined ? text : [...text, site]);
}

function acceptanceText({ clusterId, lineageId, index, members, recoveredFrom }: Acceptance): string {
  const text = [clusterId, lineageId, index, members.map(contactFields)];
  return JSON.stringify(recoveredFrom === undefined ? text : [...text, recoveredFrom]);
}

function contactFields({ incarnation, clusterAddr, forwardingAddr, pins }: MemberContact): unknown[] {
  return [incarnation, clusterAddr, forwardingAddr, [...pins]];
}
