// The Azure Key Vault seal: an RSA key wraps data keys. Its versions work until disabled.
import { azureTokenSource } from "#integrations/clouds/azure/azure-token.ts";
import { bearerCall } from "#integrations/clouds/bearer-token.ts";
import { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { type CloudContext, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";
import { EnvelopeSeal } from "../envelope-seal.ts";
import { base64UrlAt, quotedBase64Url, textAt, UnusableResponseError } from "../json-response.ts";
import { ForeignCiphertextError, type RemoteKey, type WrappedDataKey } from "../remote-key.ts";
import type { SealKind } from "../seal.ts";
import type { AzureKeyVaultSettings } from "./azurekeyvault-settings.ts";

export const AZUREKEYVAULT: SealKind = { type: "azurekeyvault", unsealsBy: "itself" };

const API_VERSION = "7.4";
const ALGORITHM = "RSA-OAEP-256";
const CIPHERTEXT = /^[\w-]{1,8192}$/;
const VERSION = /\/keys\/([0-9A-Za-z-]{1,127})\/([0-9A-Za-z]{1,64})$/;
const KEY_ID = /^[0-9A-Za-z-]{1,127}\/[0-9A-Za-z]{1,64}$/;

/** @param context its egress is closed with the seal */
export function openAzureKeyVaultSeal(
  settings: AzureKeyVaultSettings,
  context: CloudContext,
): EnvelopeSeal<AzureKeyVaultSettings> {
  return new EnvelopeSeal(AZUREKEYVAULT, new AzureKey(settings, context));
}

class AzureKey implements RemoteKey<AzureKeyVaultSettings> {
  readonly #context: CloudContext;
  readonly #account: CloudAccount<string>;
  #settings: AzureKeyVaultSettings;

  constructor(settings: AzureKeyVaultSettings, context: CloudContext) {
    this.#settings = settings;
    this.#context = context;
    this.#account = new CloudAccount(azureTokenSource(settings.credentials, context), context);
  }

  reload(settings: AzureKeyVaultSettings): void {
    this.#settings = settings;
    this.#account.reload(azureTokenSource(settings.credentials, this.#context));
  }

  async encrypt(plaintext: Uint8Array): Promise<WrappedDataKey> {
    const response = await this.#call(`${this.#settings.keyName}/wrapkey`, () => quotedBase64Url(plaintext));
    const ciphertext = textAt(response, "value");
    const [, name, version] = VERSION.exec(textAt(response, "kid") ?? "") ?? [];
    if (!ciphertext || !name || !this.isCiphertext(ciphertext)) {
      throw new UnusableResponseError("the Azure Key Vault response contains no wrapped key");
    }
    return { ciphertext, keyId: `${name}/${version}` };
  }

  async decrypt({ ciphertext, keyId }: WrappedDataKey): Promise<Uint8Array> {
    if (!KEY_ID.test(keyId)) throw new ForeignCiphertextError("its key ID is not an Azure Key Vault key ID");
    let response: Uint8Array;
    try {
      response = await this.#call(`${keyId}/unwrapkey`, () => new JsonBytes().text(ciphertext).finish());
    } catch (error) {
      const isForeign = error instanceof ServiceRejection && (error.status === 400 || error.status === 404);
      throw isForeign ? new ForeignCiphertextError(error) : error;
    }
    const plaintext = base64UrlAt(response, "value");
    response.fill(0);
    if (!plaintext) throw new UnusableResponseError("the Azure Key Vault response contains no key");
    return plaintext;
  }

  isCiphertext(text: string): boolean {
    return CIPHERTEXT.test(text);
  }

  async close(): Promise<void> {
    this.#account.close();
    this.#context.egress.close();
  }

  async #call(path: string, value: () => ReturnType<typeof quotedBase64Url>): Promise<Uint8Array> {
    const url = `${withoutLastSlashes(this.#settings.endpoint)}/keys/${path}?api-version=${API_VERSION}`;
    const body = () => {
      const quoted = value();
      const { bytes } = new JsonBytes()
        .literal(`{"alg":"${ALGORITHM}","value":`)
        .raw(quoted)
        .literal("}")
        .finish();
      quoted.bytes.fill(0);
      return bytes;
    };
    const request = { service: "Azure Key Vault", method: "POST", url, body, isRepeatable: true } as const;
    return (await this.#account.call((token) => bearerCall(token, request))).bytes;
  }
}
