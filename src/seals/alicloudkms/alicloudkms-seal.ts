// The Alibaba Cloud KMS seal. A ciphertext names its symmetric key and version; old versions still decrypt.
import { aliCloudCredentialSource } from "#integrations/clouds/alicloud/alicloud-credentials.ts";
import {
  type AliCloudCredentials,
  aliCloudRejection,
  aliCloudRequest,
} from "#integrations/clouds/alicloud/alicloud-request.ts";
import { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { type CloudContext, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { base64Length, encodeBase64Into } from "#sdk/framework/json/base64.ts";
import { EnvelopeSeal } from "../envelope-seal.ts";
import { base64At, textAt, UnusableResponseError } from "../json-response.ts";
import { ForeignCiphertextError, type RemoteKey, type WrappedDataKey } from "../remote-key.ts";
import type { SealKind } from "../seal.ts";
import type { AliCloudKmsSettings } from "./alicloudkms-settings.ts";

const API_VERSION = "2016-01-20";
const CIPHERTEXT = /^[\x21-\x7e]{1,8192}$/;
const FOREIGN_CIPHERTEXT = /^(InvalidParameter|InvalidCiphertext)/;
/** Error codes for a key in another account or region, or one that these credentials may not use. */
const OUT_OF_REACH = /^Forbidden\.(KeyNotFound|NoPermission)$/;

export const ALICLOUDKMS: SealKind = { type: "alicloudkms", unsealsBy: "itself" };

/** @param context its egress is closed with the seal */
export function openAliCloudKmsSeal(
  settings: AliCloudKmsSettings,
  context: CloudContext,
): EnvelopeSeal<AliCloudKmsSettings> {
  return new EnvelopeSeal(ALICLOUDKMS, new AliCloudKmsKey(settings, context));
}

class AliCloudKmsKey implements RemoteKey<AliCloudKmsSettings> {
  readonly #context: CloudContext;
  readonly #account: CloudAccount<AliCloudCredentials>;
  #settings: AliCloudKmsSettings;

  constructor(settings: AliCloudKmsSettings, context: CloudContext) {
    this.#settings = settings;
    this.#context = context;
    this.#account = new CloudAccount(aliCloudCredentialSource(settings.credentials, context), context);
  }

  /** Applies new settings. Blobs wrapped by another key then need rewrapping. */
  reload(settings: AliCloudKmsSettings): void {
    this.#settings = settings;
    this.#account.reload(aliCloudCredentialSource(settings.credentials, this.#context));
  }

  async encrypt(plaintext: Uint8Array): Promise<WrappedDataKey> {
    const encoded = new Uint8Array(base64Length(plaintext.length));
    encodeBase64Into(plaintext, encoded, 0);
    try {
      const response = await this.#call("Encrypt", { KeyId: utf8(this.#settings.keyId), Plaintext: encoded });
      const ciphertext = textAt(response, "CiphertextBlob");
      const key = textAt(response, "KeyId");
      if (!ciphertext || !key || !this.isCiphertext(ciphertext)) {
        throw new UnusableResponseError("the AliCloud KMS response contains no ciphertext");
      }
      return { ciphertext, keyId: `${key}/${textAt(response, "KeyVersionId") ?? ""}` };
    } finally {
      encoded.fill(0);
    }
  }

  async decrypt({ ciphertext, keyId }: WrappedDataKey): Promise<Uint8Array> {
    let response: Uint8Array;
    try {
      response = await this.#call("Decrypt", { CiphertextBlob: utf8(ciphertext) });
    } catch (error) {
      throw (await this.#isForeign(error, keyId)) ? new ForeignCiphertextError(error) : error;
    }
    const plaintext = base64At(response, "Plaintext");
    response.fill(0);
    if (!plaintext) throw new UnusableResponseError("the AliCloud KMS response contains no plaintext");
    return plaintext;
  }

  isCiphertext(text: string): boolean {
    return CIPHERTEXT.test(text);
  }

  async close(): Promise<void> {
    this.#account.close();
    this.#context.egress.close();
  }

  /** An error for the configured key's ciphertext may be transient; for another key's it is permanent. */
  async #isForeign(error: unknown, keyId: string): Promise<boolean> {
    if (!(error instanceof ServiceRejection)) return false;
    if (FOREIGN_CIPHERTEXT.test(error.code)) return true;
    if (!OUT_OF_REACH.test(error.code)) return false;
    const probe = await this.encrypt(randomBytes(32)).catch(() => undefined);
    return probe !== undefined && probe.keyId.split("/")[0] !== keyId.split("/")[0];
  }

  async #call(action: "Encrypt" | "Decrypt", parameters: Record<string, Uint8Array>): Promise<Uint8Array> {
    const url = this.#settings.endpoint;
    const call = { url, action, version: API_VERSION, parameters };
    const { bytes } = await this.#account.call((credentials) => ({
      request: async (nowMs) => aliCloudRequest(call, nowMs, credentials),
      rejectionOf: (response) => aliCloudRejection(`AliCloud KMS at ${new URL(url).host}`, response),
      isRepeatable: true,
    }));
    return bytes;
  }
}
