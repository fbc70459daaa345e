// A request to a RADIUS server to check a password (RFC 2865), and the validation of its response.
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacMd5Of, md5Of } from "#lib/crypto/hash-function.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";

export const MAX_NAME_BYTES = 253;
export const MAX_PASSWORD_BYTES = 128;

const ACCESS_REQUEST = 1;
const ACCESS_ACCEPT = 2;
const RESPONSE_CODES = [ACCESS_ACCEPT, /* reject */ 3, /* challenge */ 11];
const HEADER_BYTES = 20;
const BLOCK_BYTES = 16;

const ATTRIBUTES = { name: 1, password: 2, nasPort: 5, nasIdentifier: 32, messageAuthenticator: 80 };

interface Client {
  readonly secret: string;
  readonly nasPort: number;
  readonly nasIdentifier: string;
  readonly needsMessageAuthenticator: boolean;
}

export class AccessRequest {
  readonly bytes: Uint8Array;
  /** A response was ignored only because it had no Message-Authenticator. */
  hasUnprovenResponse = false;
  readonly #secret: Uint8Array;
  readonly #needsProof: boolean;

  constructor(client: Client, { username, password }: { username: string; password: string }) {
    this.#secret = utf8(client.secret);
    this.#needsProof = client.needsMessageAuthenticator;
    const authenticator = randomBytes(BLOCK_BYTES);
    const port = new Uint8Array(4);
    new DataView(port.buffer).setUint32(0, client.nasPort);
    const attributes = concatBytes(
      // First, so that a forged response cannot be computed in time (CVE-2024-3596).
      attribute(ATTRIBUTES.messageAuthenticator, new Uint8Array(BLOCK_BYTES)),
      attribute(ATTRIBUTES.name, utf8(username)),
      attribute(ATTRIBUTES.password, hidden(utf8(password), this.#secret, authenticator)),
      attribute(ATTRIBUTES.nasPort, port),
      ...(client.nasIdentifier === ""
        ? []
        : [attribute(ATTRIBUTES.nasIdentifier, utf8(client.nasIdentifier))]),
    );
    const bytes = concatBytes(
      Uint8Array.of(ACCESS_REQUEST, ...randomBytes(1), 0, 0),
      authenticator,
      attributes,
    );
    new DataView(bytes.buffer).setUint16(2, bytes.length);
    bytes.set(hmacMd5Of(this.#secret, bytes), HEADER_BYTES + 2);
    this.bytes = bytes;
  }

  /** Whether the response is from the server and belongs to this request. */
  isResponse(datagram: Uint8Array): boolean {
    const response = wholePacket(datagram);
    if (!response || !RESPONSE_CODES.includes(response[0] ?? 0) || response[1] !== this.bytes[1])
      return false;
    const signed = response.slice();
    signed.set(this.bytes.subarray(4, HEADER_BYTES), 4);
    const expected = md5Of(concatBytes(signed, this.#secret));
    if (!equalSecrets(expected, response.subarray(4, HEADER_BYTES))) return false;
    const proofAt = placeOf(response, ATTRIBUTES.messageAuthenticator);
    if (proofAt === undefined) {
      this.hasUnprovenResponse = this.#needsProof;
      return !this.#needsProof;
    }
    const proof = response.slice(proofAt, proofAt + BLOCK_BYTES);
    signed.fill(0, proofAt, proofAt + BLOCK_BYTES);
    return equalSecrets(hmacMd5Of(this.#secret, signed), proof);
  }

  /** @param response one that `isResponse` has accepted */
  isAccepted(response: Uint8Array): boolean {
    return response[0] === ACCESS_ACCEPT;
  }
}

function attribute(type: number, value: Uint8Array): Uint8Array {
  return concatBytes(Uint8Array.of(type, value.length + 2), value);
}

/** In whole blocks, each combined with a digest of the secret and the block before it (§5.2). */
function hidden(password: Uint8Array, secret: Uint8Array, authenticator: Uint8Array): Uint8Array {
  const blocks = Math.max(1, Math.ceil(password.length / BLOCK_BYTES));
  const bytes = new Uint8Array(blocks * BLOCK_BYTES);
  bytes.set(password);
  let before = authenticator;
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const mask = md5Of(concatBytes(secret, before));
    const block = bytes.subarray(at, at + BLOCK_BYTES);
    for (const [index, byte] of mask.entries()) block[index] = (block[index] ?? 0) ^ byte;
    before = block;
  }
  return bytes;
}

/** Up to its declared length; `undefined`: it is shorter, or its attributes do not fill it. */
function wholePacket(datagram: Uint8Array): Uint8Array | undefined {
  if (datagram.length < HEADER_BYTES) return undefined;
  const length = new DataView(datagram.buffer, datagram.byteOffset).getUint16(2);
  if (length < HEADER_BYTES || length > datagram.length) return undefined;
  // A copy: a part of a Buffer would share its memory.
  const packet = new Uint8Array(datagram.subarray(0, length));
  let at = HEADER_BYTES;
  while (at < length) {
    const size = packet[at + 1] ?? 0;
    if (size < 2) return undefined;
    at += size;
  }
  return at === length ? packet : undefined;
}

/** Where the value of the first such attribute begins. */
function placeOf(packet: Uint8Array, type: number): number | undefined {
  for (let at = HEADER_BYTES; at < packet.length; at += packet[at + 1] ?? 2) {
    if (packet[at] === type && packet[at + 1] === BLOCK_BYTES + 2) return at + 2;
  }
  return undefined;
}
