// The handshake of a forwarding stream. Both ends prove that they hold the barrier's keys before a client's
// token is sent: an attacker who writes a member record to one node's disk has a certificate for it, but no
// keys. The proof covers the caller's certificate, so it is useless on another connection.
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacOfDerivedKey } from "#lib/crypto/hkdf.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { encodeHandshake, FORWARDING_FORMAT, type Handshake } from "./wire/message-codec.ts";

export interface HandshakeIdentities {
  /** Raft IDs. */
  readonly caller: number;
  readonly receiver: number;
  /** Pin of the caller's certificate. */
  readonly callerPin: string;
}

interface HandshakeNonces {
  readonly caller: Uint8Array;
  readonly receiver: Uint8Array;
}

const NONCE_BYTES = 32;

function handshakeMessage(
  side: "caller" | "receiver",
  { caller, receiver, callerPin }: HandshakeIdentities,
  nonces: HandshakeNonces,
): Uint8Array {
  const parts = [side, caller, receiver, callerPin, encodeHex(nonces.caller), encodeHex(nonces.receiver)];
  return new TextEncoder().encode(`coffer forwarding\n${parts.join("\n")}`);
}

const INFO = utf8("coffer forwarding v1");

/** The key of the proofs is derived from the root key, which only unsealed members hold. */
export function forwardingProof(rootKey: Uint8Array, message: Uint8Array): Uint8Array {
  return hmacOfDerivedKey(rootKey, INFO, message);
}

/** Authenticates under a key that only unsealed members can derive; `undefined` while sealed. */
export type Prove = (message: Uint8Array) => Uint8Array | undefined;

/** The caller's side: asks for a proof, checks it, and then sends its own. */
export class CallerHandshake {
  readonly #identities: HandshakeIdentities;
  readonly #prove: Prove;
  readonly #nonce = randomBytes(NONCE_BYTES);
  /** This side's proof in hexadecimal, once the other side has given its own. */
  proof = "";

  constructor(identities: HandshakeIdentities, prove: Prove) {
    this.#identities = identities;
    this.#prove = prove;
  }

  get first(): Uint8Array {
    return encodeHandshake({ nonce: this.#nonce });
  }

  /** The reply, before the first request; `undefined`: the other's proof is wrong, or this node is sealed. */
  respond({ format, nonce, proof }: Handshake): Uint8Array | undefined {
    if (format !== FORWARDING_FORMAT || nonce.length !== NONCE_BYTES) return undefined;
    const nonces = { caller: this.#nonce, receiver: nonce };
    const theirs = this.#prove(handshakeMessage("receiver", this.#identities, nonces));
    if (theirs === undefined || !equalSecrets(theirs, proof)) return undefined;
    const own = this.#prove(handshakeMessage("caller", this.#identities, nonces));
    if (own) this.proof = encodeHex(own);
    return own && encodeHandshake({ proof: own });
  }
}

/** The receiver's side: proves itself first, and then checks the caller. */
export class ReceiverHandshake {
  readonly #identities: HandshakeIdentities;
  readonly #prove: Prove;
  readonly #nowMs: () => number;
  #nonces: HandshakeNonces | undefined;
  #acceptedProof: Uint8Array | undefined;

  /** @param nowMs this node's monotonic clock, which the caller learns */
  constructor(identities: HandshakeIdentities, prove: Prove, nowMs: () => number) {
    this.#identities = identities;
    this.#prove = prove;
    this.#nowMs = nowMs;
  }

  get isProved(): boolean {
    return this.#acceptedProof !== undefined;
  }

  /** The reply; "proved": none is needed; `undefined`: the proof is wrong, or this node is sealed. */
  step(opening: Handshake): Uint8Array | "proved" | undefined {
    if (opening.format !== FORWARDING_FORMAT || this.isProved) return undefined;
    return this.#nonces === undefined ? this.#greet(opening) : this.#check(opening);
  }

  #greet({ nonce }: Handshake): Uint8Array | undefined {
    if (nonce.length !== NONCE_BYTES) return undefined;
    const nonces = { caller: nonce, receiver: randomBytes(NONCE_BYTES) };
    const proof = this.#prove(handshakeMessage("receiver", this.#identities, nonces));
    this.#nonces = nonces;
    return proof && encodeHandshake({ nonce: nonces.receiver, proof }, { clockMs: this.#nowMs() });
  }

  #check({ proof }: Handshake): "proved" | undefined {
    if (!this.accepts(proof)) return undefined;
    this.#acceptedProof = proof;
    return "proved";
  }

  /** Also before the handshake has ended, because a call on another stream can overtake its last message. */
  accepts(proof: Uint8Array): boolean {
    const expected =
      this.#acceptedProof ??
      (this.#nonces && this.#prove(handshakeMessage("caller", this.#identities, this.#nonces)));
    return expected !== undefined && equalSecrets(expected, proof);
  }
}
