// Connection settings for token-based HTTP APIs, such as Consul's and Nomad's.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { holdsCertificates, inspectCertificatePair } from "#lib/crypto/certificate-check.ts";
import { type FieldValues, holdingPem } from "#sdk/logical/fields/field.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import { namesSet } from "#sdk/logical/response.ts";
import type { ApiServer } from "./server-api.ts";
import { kept, secretHalf } from "./stored-secret.ts";
import { addressOf, isWebAddress } from "./web-address.ts";

export interface ServerAccess {
  /** Usually with http:// or https://. */
  readonly url: string;
  readonly token: string;
  readonly caPem: string;
  /** "": no client certificate. */
  readonly certificatePem: string;
  readonly keyPem: string;
}

export const ACCESS_FIELDS = {
  address: text("Address of the server, such as https://server.example.org:8501."),
  token: secretText("Token that Coffer uses. It must be allowed to manage tokens. Never returned."),
  ca_cert: holdingPem(text("PEM CA certificates that verify the server's certificate.")),
  client_cert: holdingPem(text("PEM client certificate to present to the server.")),
  client_key: holdingPem(secretText("PEM private key of the client certificate. Never returned.")),
};

/**
 * Omitted settings keep their values. The stored token is never sent to a different server. Incomplete
 * settings are accepted with a warning and rejected on use.
 */
export function withAccessFields(
  before: ServerAccess | undefined,
  sent: FieldValues<typeof ACCESS_FIELDS>,
  warn: (warning: string) => void,
): ServerAccess {
  const url = sent.address ?? before?.url ?? "";
  const access = {
    url,
    token: sent.token ?? kept(before?.url === url, before?.token),
    caPem: sent.ca_cert ?? before?.caPem ?? "",
    certificatePem: sent.client_cert ?? before?.certificatePem ?? "",
    keyPem: secretHalf({ shown: sent.client_cert, secret: sent.client_key }, before?.keyPem),
  };
  if (!isWebAddress(addressOf(url)))
    throwInvalid("address: expected one like https://server.example.org:8501");
  if (!isWebAddress(url)) warn("address has neither http:// nor https://: https:// is used");
  if (access.token === "") throwInvalid("token is missing: provide one that can create and delete tokens");
  if (/[^\x21-\x7e]/.test(access.token)) throwInvalid("token contains invalid characters");
  const fault = certificateFault(access);
  if (fault !== undefined) warn(`The server cannot be reached yet: ${fault}`);
  return access;
}

function certificateFault({ caPem, certificatePem, keyPem }: ServerAccess): string | undefined {
  if (caPem !== "" && !holdsCertificates(caPem)) return "ca_cert: expected certificates as PEM";
  if ((certificatePem === "") !== (keyPem === "")) return "client_cert and client_key must be set together";
  if (certificatePem === "") return undefined;
  const fault = inspectCertificatePair({ certificatePem, keyPem, passphrase: undefined });
  return typeof fault === "string" ? `client_cert, client_key: ${fault}` : undefined;
}

/** Without secrets. */
export function describeAccess({ url, caPem, certificatePem }: ServerAccess): JsonObject {
  return { address: url, ca_cert: caPem, client_cert: certificatePem };
}

export function accessSecretsSet({ token, keyPem }: ServerAccess): readonly string[] {
  return namesSet({ token, client_key: keyPem });
}

/** @param header carries the token */
export function serverOf(access: ServerAccess, product: string, header: string): ApiServer {
  const { url, token, caPem, certificatePem, keyPem } = access;
  const fault = certificateFault(access);
  if (fault !== undefined) throwInvalid(`config/access cannot be used: ${fault}`);
  return {
    product,
    url: addressOf(url),
    headers: { [header]: token },
    caPem,
    ...(certificatePem !== "" && { identity: { certificatePem, keyPem } }),
  };
}
