// Azure tokens: of an application, by its secret or a pod's token, or of a managed identity.
import { dirname, extname } from "node:path";
import { utf8 } from "#lib/base/bytes.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { CredentialError, pathsOf, readCredentialText } from "#sdk/framework/secret-location.ts";
import type { EgressExchangeResponse } from "#sdk/logical/egress.ts";
import { grantedToken, isAboutToken, jsonRejection } from "../bearer-token.ts";
import type { CredentialSource, Granted } from "../cloud-account.ts";
import { IDENTITY_SERVICE } from "../metadata-service.ts";
import { type CloudContext, callService, type ServiceCall } from "../service-call.ts";
import type { AzureCredentialSettings, IdentityService } from "./azure-settings.ts";

/** The metadata service returns these while it is being updated. */
const PASSING: readonly number[] = [404, 410];

interface Wanted {
  /** The audience of the token. */
  readonly resource: string;
  /** Selects one of several identities. */
  readonly clientId: string | undefined;
  readonly objectId?: string | undefined;
}

interface Question extends Wanted {
  readonly url: string;
  readonly version: string;
  readonly headers: Readonly<Record<string, string>>;
}

async function askMetadata(address: string, wanted: Wanted, context: CloudContext): Promise<Granted<string>> {
  const url = `${withoutLastSlashes(address)}/metadata/identity/oauth2/token`;
  const question = { ...wanted, url, version: "2018-02-01", headers: { Metadata: "true" } };
  return await tokenFor(question, context);
}

/** https://learn.microsoft.com/azure/app-service/overview-managed-identity#rest-endpoint-reference */
async function fromIdentityService(
  { url, header, keyFolder }: IdentityService,
  wanted: Wanted,
  context: CloudContext,
): Promise<Granted<string>> {
  if (header) {
    const headers = { "X-IDENTITY-HEADER": readCredentialText(header, "identity header") };
    return await tokenFor({ ...wanted, url, version: "2019-08-01", headers }, context);
  }
  // Azure Arc: the caller proves that it can read a file that the response names.
  const question = { ...wanted, url, version: "2019-11-01", headers: { Metadata: "true" } };
  const { status, headers } = await context.egress.exchange(requestOf(question));
  const path = /^Basic realm=(.+)$/i.exec(String(headers["www-authenticate"] ?? ""))?.[1] ?? "";
  if (status !== 401 || dirname(path) !== keyFolder || extname(path) !== ".key") {
    throw new CredentialError(`the identity service at ${new URL(url).host} names no key in ${keyFolder}`);
  }
  const key = readCredentialText({ kind: "file", path }, "Azure Arc key");
  const proved = { ...question, headers: { ...question.headers, Authorization: `Basic ${key}` } };
  return await tokenFor(proved, context);
}

async function tokenFor(question: Question, context: CloudContext): Promise<Granted<string>> {
  const place = `the identity service at ${new URL(question.url).host}`;
  const call: ServiceCall = {
    request: async () => requestOf(question),
    rejectionOf: (response: EgressExchangeResponse) => jsonRejection(place, response),
    isRepeatable: true,
    mayPass: ({ status }) => PASSING.includes(status),
    // Other clouds have a service at the same address, which always returns 404.
    mayLast: ({ status }) => status !== 404,
  };
  const { bytes } = await callService(call, context);
  return grantedToken("the identity service", bytes, context.wallMs());
}

function requestOf({ url, version, resource, clientId, objectId, headers }: Question) {
  const query = new URLSearchParams({
    "api-version": version,
    resource,
    ...(clientId !== undefined && { client_id: clientId }),
    ...(objectId !== undefined && { object_id: objectId }),
  });
  return { method: "GET", url: `${url}?${query}`, headers, ...IDENTITY_SERVICE } as const;
}

const ASSERTION = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";

export function azureTokenSource(
  settings: AzureCredentialSettings,
  context: CloudContext,
): CredentialSource<string> {
  const { clientSecret, federatedTokenFile, federatedToken, identity, metadataAddress } = settings;
  const podToken =
    federatedTokenFile === undefined ? undefined : ({ kind: "file", path: federatedTokenFile } as const);
  return {
    files: pathsOf([clientSecret ?? podToken, identity?.header]),
    isAboutCredentials: isAboutToken,
    obtain: async () => {
      if (clientSecret) {
        const secret = readCredentialText(clientSecret, "client secret");
        return await fromAuthority(settings, context, { client_secret: secret });
      }
      const assertion = podToken ? readCredentialText(podToken, "federated token") : await federatedToken?.();
      if (assertion !== undefined) {
        const proof = { client_assertion_type: ASSERTION, client_assertion: assertion };
        return await fromAuthority(settings, context, proof);
      }
      if (identity) return await fromIdentityService(identity, settings, context);
      if (metadataAddress !== undefined) return await askMetadata(metadataAddress, settings, context);
      throw new CredentialError(
        "there are no credentials for Azure: no secret, token or managed identity was found",
      );
    },
  };
}

async function fromAuthority(
  { authority, tenantId = "", clientId = "", resource }: AzureCredentialSettings,
  context: CloudContext,
  proof: Record<string, string>,
): Promise<Granted<string>> {
  const url = `${withoutLastSlashes(authority)}/${encodeURIComponent(tenantId)}/oauth2/v2.0/token`;
  const form = {
    grant_type: "client_credentials",
    client_id: clientId,
    scope: `${resource}/.default`,
    ...proof,
  };
  const call: ServiceCall = {
    request: async () => ({
      method: "POST",
      url,
      headers: { "Content-Type": "application/x-www-form-urlencoded" },
      body: utf8(new URLSearchParams(form).toString()),
    }),
    rejectionOf: (response) => jsonRejection(`the authority at ${new URL(url).host}`, response),
    isRepeatable: true,
  };
  const { bytes } = await callService(call, context);
  return grantedToken("the authority", bytes, context.wallMs());
}
