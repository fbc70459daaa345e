// The AWS KMS seal. A ciphertext names its symmetric key, and KMS hides the versions of a rotated key. An
// alias that points to another key looks like a new key here.
import { awsCredentialSource } from "#integrations/clouds/aws/aws-credentials.ts";
import { trustedBy } from "#integrations/clouds/aws/aws-network.ts";
import {
  type AwsCredentials,
  awsRejection,
  endpointOf,
  signedRequest,
} from "#integrations/clouds/aws/aws-request.ts";
import { readRegion } from "#integrations/clouds/aws/shared-file.ts";
import { CloudAccount, type CredentialSource } from "#integrations/clouds/cloud-account.ts";
import { type CloudContext, type ServiceCall, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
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
import type { AwsKmsSettings } from "./awskms-settings.ts";

const STANDARD_REGION = "us-east-1";
const FOREIGN_CIPHERTEXT = ["InvalidCiphertextException", "IncorrectKeyException"];
/** Error codes for a key in another account or region, or one that these credentials may not use. */
const OUT_OF_REACH = ["AccessDeniedException", "NotFoundException"];

export const AWSKMS: SealKind = { type: "awskms", unsealsBy: "itself" };

/** @param context its egress is closed with the seal */
export function openAwsKmsSeal(
  settings: AwsKmsSettings,
  context: CloudContext,
): EnvelopeSeal<AwsKmsSettings> {
  return new EnvelopeSeal(AWSKMS, new AwsKmsKey(settings, context));
}

class AwsKmsKey implements RemoteKey<AwsKmsSettings> {
  readonly #context: CloudContext;
  readonly #account: CloudAccount<AwsCredentials>;
  #settings: AwsKmsSettings;

  constructor(settings: AwsKmsSettings, context: CloudContext) {
    this.#settings = settings;
    this.#context = context;
    this.#account = new CloudAccount(this.#sourceOf(settings), context);
  }

  /** Applies new settings. Blobs wrapped by another key then need rewrapping. */
  reload(settings: AwsKmsSettings): void {
    this.#settings = settings;
    this.#account.reload(this.#sourceOf(settings));
  }

  async encrypt(plaintext: Uint8Array): Promise<WrappedDataKey> {
    const response = await this.#call("Encrypt", () =>
      new JsonBytes()
        .literal('{"KeyId":')
        .text(this.#settings.keyId)
        .literal(',"Plaintext":')
        .base64(plaintext),
    );
    const ciphertext = textAt(response, "CiphertextBlob");
    const keyId = textAt(response, "KeyId");
    if (!ciphertext || !keyId || !this.isCiphertext(ciphertext)) {
      throw new UnusableResponseError("the AWS KMS response contains no ciphertext");
    }
    return { ciphertext, keyId };
  }

  async decrypt(wrapped: WrappedDataKey): Promise<Uint8Array> {
    let response: Uint8Array;
    try {
      response = await this.#decrypt(wrapped);
    } catch (error) {
      throw (await this.#isForeign(error, wrapped.keyId)) ? new ForeignCiphertextError(error) : error;
    }
    const plaintext = base64At(response, "Plaintext");
    response.fill(0);
    if (!plaintext) throw new UnusableResponseError("the AWS KMS response contains no plaintext");
    return plaintext;
  }

  isCiphertext(text: string): boolean {
    return isBase64Ciphertext(text);
  }

  async close(): Promise<void> {
    this.#account.close();
    this.#context.egress.close();
  }

  /** A replica or an earlier key in the node's own region comes first, since the key's region may be down. */
  async #decrypt({ ciphertext, keyId }: WrappedDataKey): Promise<Uint8Array> {
    const open = () => new JsonBytes().literal('{"CiphertextBlob":').text(ciphertext);
    const { region, keyRegion = region } = this.#settings;
    const mayBeLocal = keyId.includes(":key/mrk-") || keyId.includes(`:kms:${region}:`);
    if (region === undefined || region === keyRegion || !mayBeLocal) return await this.#call("Decrypt", open);
    return await this.#call("Decrypt", open, region).catch(() => this.#call("Decrypt", open));
  }

  /** An error for the configured key's ciphertext may be transient; for another key's it is permanent. */
  async #isForeign(error: unknown, keyId: string): Promise<boolean> {
    if (!(error instanceof ServiceRejection)) return false;
    if (FOREIGN_CIPHERTEXT.includes(error.code)) return true;
    if (!OUT_OF_REACH.includes(error.code)) return false;
    const probe = await this.encrypt(randomBytes(32)).catch(() => undefined);
    return probe !== undefined && probe.keyId !== keyId;
  }

  #sourceOf({ credentials: settings }: AwsKmsSettings): CredentialSource<AwsCredentials> {
    return awsCredentialSource(settings, (own) => this.#regionFor(own), this.#context);
  }

  #regionFor(credentials: AwsCredentials | undefined): string {
    const { region, keyRegion, credentials: sources } = this.#settings;
    return region ?? keyRegion ?? readRegion(sources.sharedFile) ?? credentials?.region ?? STANDARD_REGION;
  }

  async #call(
    operation: "Encrypt" | "Decrypt",
    open: () => JsonBytes,
    region = this.#settings.keyRegion,
  ): Promise<Uint8Array> {
    const callWith = (credentials: AwsCredentials) => this.#callFor(operation, open, credentials, region);
    return (await this.#account.call(callWith)).bytes;
  }

  #callFor(
    operation: string,
    open: () => JsonBytes,
    credentials: AwsCredentials,
    region?: string,
  ): ServiceCall {
    const { endpoint, credentials: network } = this.#settings;
    const scope = { service: "kms", region: region ?? this.#regionFor(credentials) };
    const url = endpoint ?? endpointOf(scope, network);
    const caPem = trustedBy(network);
    const headers = {
      "Content-Type": "application/x-amz-json-1.1",
      "X-Amz-Target": `TrentService.${operation}`,
    };
    return {
      request: (nowMs) => {
        const { bytes: body } = open().literal("}").finish();
        return signedRequest({ method: "POST", url, headers, body, caPem }, scope, credentials, nowMs);
      },
      rejectionOf: (response) => awsRejection(`AWS KMS at ${new URL(url).host}`, response),
      isRepeatable: true,
    };
  }
}
