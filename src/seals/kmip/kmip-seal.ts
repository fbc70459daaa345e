// The KMIP seal, with an AES key on a KMIP server.
import {
  readResponse,
  VERSIONS,
  type Version,
  versionItem,
  writeRequest,
} from "#integrations/kmip/message/messages.ts";
import { KmipRejection, REASON } from "#integrations/kmip/message/rejection.ts";
import type { Content, Item } from "#integrations/kmip/message/ttlv.ts";
import { bytesOf, find, item, numberOf, OPERATION } from "#integrations/kmip/message/vocabulary.ts";
import { concatBytes, decodeBase64, EMPTY_BYTES, encodeBase64 } from "#lib/base/bytes.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { EnvelopeSeal } from "../envelope-seal.ts";
import { UnusableResponseError } from "../json-response.ts";
import {
  ForeignCiphertextError,
  isBase64Ciphertext,
  type RemoteKey,
  type WrappedDataKey,
} from "../remote-key.ts";
import type { SealKind } from "../seal.ts";
import type { KmipSettings } from "./kmip-settings.ts";
import { ServerLink } from "./server-link.ts";

export const KMIP: SealKind = { type: "kmip", unsealsBy: "itself" };

export function openKmipSeal(settings: KmipSettings): EnvelopeSeal<KmipSettings> {
  return new EnvelopeSeal(KMIP, new KmipKey(settings));
}

const IV_BYTES = 12;
const TAG_BYTES = 16;
/** Encrypt and Decrypt came with 1.2. */
const LEAST_VERSION = 2;
/** Since 1.4 the tag has a separate field. Earlier versions, and some servers still, append it. */
const TAG_FIELD_SINCE = 4;
const PARAMETERS = item.structure(
  "cryptographicParameters",
  item.enumeration("blockCipherMode", 9),
  item.enumeration("cryptographicAlgorithm", 3),
  item.integer("ivLength", IV_BYTES),
  item.integer("tagLength", TAG_BYTES),
);
/** Permanent failures: another key encrypted the data, or the key is gone. */
const FOREIGN: readonly number[] = [REASON.itemNotFound, REASON.cryptographicFailure];

class KmipKey implements RemoteKey<KmipSettings> {
  #keyId: string;
  #link: ServerLink;
  /** The newest version that the server supports, once discovered. */
  #version: Version | undefined;

  constructor(settings: KmipSettings) {
    this.#keyId = settings.keyId;
    this.#link = new ServerLink(settings);
  }

  async encrypt(plaintext: Uint8Array): Promise<WrappedDataKey> {
    const keyId = this.#keyId;
    const iv = randomBytes(IV_BYTES);
    const response = await this.#call("encrypt", keyId, [
      item.bytes("data", plaintext),
      item.bytes("ivCounterNonce", iv),
    ]);
    const tag = bytesOf(response, "authenticatedEncryptionTag") ?? EMPTY_BYTES;
    return { keyId, ciphertext: encodeBase64(concatBytes(iv, dataOf(response), tag)) };
  }

  /** Uses the key that encrypted, not the one configured now. */
  async decrypt({ keyId, ciphertext }: WrappedDataKey): Promise<Uint8Array> {
    const bytes = decodeBase64(ciphertext) ?? EMPTY_BYTES;
    const hasTagField = (await this.#speaks()) >= TAG_FIELD_SINCE;
    const end = hasTagField ? bytes.length - TAG_BYTES : bytes.length;
    try {
      const response = await this.#call("decrypt", keyId, [
        item.bytes("data", bytes.subarray(IV_BYTES, end)),
        item.bytes("ivCounterNonce", bytes.subarray(0, IV_BYTES)),
        hasTagField ? item.bytes("authenticatedEncryptionTag", bytes.subarray(end)) : undefined,
      ]);
      return dataOf(response);
    } catch (error) {
      const isForeign = error instanceof KmipRejection && FOREIGN.includes(error.reason);
      throw isForeign ? new ForeignCiphertextError(error) : error;
    }
  }

  isCiphertext(text: string): boolean {
    return isBase64Ciphertext(text);
  }

  reload(settings: KmipSettings): void {
    this.#link.closeAfterPendingRequests();
    this.#keyId = settings.keyId;
    this.#link = new ServerLink(settings);
    this.#version = undefined;
  }

  async close(): Promise<void> {
    this.#link.close();
  }

  async #call(operation: "encrypt" | "decrypt", keyId: string, content: Content): Promise<Item> {
    const version = await this.#speaks();
    const whole = [item.text("uniqueIdentifier", keyId), PARAMETERS, ...content];
    return this.#send(writeRequest(version, OPERATION[operation], whole));
  }

  async #send(request: Uint8Array): Promise<Item> {
    const link = this.#link;
    const response = await link.send(request);
    try {
      return readResponse(response);
    } catch (error) {
      // Retries would keep the connection open, and with it a certificate that was replaced since.
      link.close();
      throw error;
    }
  }

  async #speaks(): Promise<Version> {
    if (this.#version !== undefined) return this.#version;
    const wanted = VERSIONS.filter((version) => version >= LEAST_VERSION);
    // Sent as KMIP 1.1, which introduced version discovery.
    const request = writeRequest(1, OPERATION.discoverVersions, wanted.map(versionItem));
    const response = await this.#send(request);
    const spoken = response.items.map((one) => numberOf(one, "protocolVersionMinor"));
    this.#version = wanted.find((version) => spoken.includes(version));
    if (this.#version !== undefined) return this.#version;
    throw new UnusableResponseError("the KMIP server supports none of the versions 1.2 to 1.4");
  }
}

function dataOf(response: Item): Uint8Array {
  const data = find(response, "data")?.value;
  if (!data) throw new UnusableResponseError("the KMIP server's response contains no data");
  return data;
}
