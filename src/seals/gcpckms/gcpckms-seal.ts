// The Google Cloud KMS seal. KMS decrypts with whichever key version encrypted.
import { bearerCall } from "#integrations/clouds/bearer-token.ts";
import { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { gcpTokenSource } from "#integrations/clouds/gcp/gcp-token.ts";
import { type CloudContext, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";
import { EnvelopeSeal } from "../envelope-seal.ts";
import { base64At, textAt, UnusableResponseError } from "../json-response.ts";
import {
  ForeignCiphertextError,
  isBase64Ciphertext,
  type RemoteKey,
  type WrappedDataKey,
} from "../remote-key.ts";
import type { SealKind } from "../seal.ts";
import type { GcpCkmsSettings } from "./gcpckms-settings.ts";

const SCOPE = "https://www.googleapis.com/auth/cloudkms";

export const GCPCKMS: SealKind = { type: "gcpckms", unsealsBy: "itself" };

/** @param context its egress is closed with the seal */
export function openGcpCkmsSeal(
  settings: GcpCkmsSettings,
  context: CloudContext,
): EnvelopeSeal<GcpCkmsSettings> {
  return new EnvelopeSeal(GCPCKMS, new GcpKey(settings, context));
}

class GcpKey implements RemoteKey<GcpCkmsSettings> {
  readonly #context: CloudContext;
  readonly #account: CloudAccount<string>;
  #settings: GcpCkmsSettings;

  constructor(settings: GcpCkmsSettings, context: CloudContext) {
    this.#settings = settings;
    this.#context = context;
    this.#account = new CloudAccount(gcpTokenSource(settings.credentials, SCOPE, context), context);
  }

  reload(settings: GcpCkmsSettings): void {
    this.#settings = settings;
    this.#account.reload(gcpTokenSource(settings.credentials, SCOPE, this.#context));
  }

  async encrypt(plaintext: Uint8Array): Promise<WrappedDataKey> {
    const response = await this.#call("encrypt", () =>
      new JsonBytes().literal('{"plaintext":').base64(plaintext).literal("}"),
    );
    const ciphertext = textAt(response, "ciphertext");
    const keyId = textAt(response, "name");
    if (!ciphertext || !keyId || !this.isCiphertext(ciphertext)) {
      throw new UnusableResponseError("the Google Cloud KMS response contains no ciphertext");
    }
    return { ciphertext, keyId };
  }

  async decrypt({ ciphertext }: WrappedDataKey): Promise<Uint8Array> {
    let response: Uint8Array;
    try {
      response = await this.#call("decrypt", () =>
        new JsonBytes().literal('{"ciphertext":').text(ciphertext).literal("}"),
      );
    } catch (error) {
      const isForeign = error instanceof ServiceRejection && error.code === "INVALID_ARGUMENT";
      throw isForeign ? new ForeignCiphertextError(error) : error;
    }
    const plaintext = base64At(response, "plaintext");
    response.fill(0);
    if (!plaintext) throw new UnusableResponseError("the Google Cloud KMS response contains no plaintext");
    return plaintext;
  }

  isCiphertext(text: string): boolean {
    return isBase64Ciphertext(text);
  }

  async close(): Promise<void> {
    this.#account.close();
    this.#context.egress.close();
  }

  async #call(operation: "encrypt" | "decrypt", open: () => JsonBytes): Promise<Uint8Array> {
    const { endpoint, keyName } = this.#settings;
    const url = `${withoutLastSlashes(endpoint)}/v1/${keyName}:${operation}`;
    const body = () => open().finish().bytes;
    const request = { service: "Google Cloud KMS", method: "POST", url, body, isRepeatable: true } as const;
    return (await this.#account.call((token) => bearerCall(token, request))).bytes;
  }
}
