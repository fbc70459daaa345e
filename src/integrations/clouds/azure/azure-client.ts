// Calls of Microsoft Graph and Azure Resource Manager as an application.
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { allPages } from "#sdk/framework/next-page.ts";
import type { EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { bearerCall } from "../bearer-token.ts";
import { CloudAccount } from "../cloud-account.ts";
import { responseObject } from "../metadata-service.ts";
import type { CloudContext } from "../service-call.ts";
import { azureCloud } from "./azure-cloud.ts";
import { azureTokenSource } from "./azure-token.ts";

/** The calling application. */
export interface Application {
  readonly tenantId: string;
  readonly clientId: string;
  readonly environment: string;
}

/** Each needs separate tokens. */
export type AzurePart = "graph" | "manager";

interface AzureCall {
  readonly method: EgressExchangeRequest["method"];
  /** With its leading slash. */
  readonly path: string;
  readonly body?: object;
  /** Whether the call is idempotent. Default: all but additions are. */
  readonly isRepeatable?: boolean;
}

/** @returns the response's JSON. @throws ServiceRejection, EgressError */
export type AzureClient = (call: AzureCall) => Promise<Record<string, unknown>>;

/** @param proof its secret, or a source of tokens from an issuer that it trusts */
export function applicationAccount(
  { tenantId, clientId, environment }: Application,
  proof: string | (() => Promise<string>),
  part: AzurePart,
  context: CloudContext,
): CloudAccount<string> {
  const cloud = azureCloud(environment);
  const settings = {
    resource: cloud[part],
    clientId,
    tenantId,
    clientSecret:
      typeof proof === "string" ? ({ kind: "value", secret: Secret.ofText(proof) } as const) : undefined,
    federatedToken: typeof proof === "string" ? undefined : proof,
    federatedTokenFile: undefined,
    authority: cloud.authority,
    metadataAddress: undefined,
  };
  return new CloudAccount(azureTokenSource(settings, context), context);
}

/** @param account with tokens for this part */
export function azureClient(
  account: CloudAccount<string>,
  { environment }: Pick<Application, "environment">,
  part: AzurePart,
  signal?: AbortSignal,
): AzureClient {
  const base = azureCloud(environment)[part] + (part === "graph" ? "/v1.0" : "");
  return async ({ method, path, body, isRepeatable = method !== "POST" }) => {
    const request = { method, url: base + path, ...(signal && { signal }), service: "Azure", isRepeatable };
    const { bytes } = await account.call((token) => ({
      ...bearerCall(token, { ...request, ...(body && { body: () => utf8(JSON.stringify(body)) }) }),
      // Graph rejects a write while another client changes the same object.
      mayLast: ({ code }) => code === "Directory_ConcurrencyViolation",
    }));
    return responseObject("Azure", bytes);
  };
}

/** The items of `{"value": […]}`. */
export function valuesOf({ value }: Record<string, unknown>): Record<string, unknown>[] {
  return Array.isArray(value) ? value : [];
}

/** The items of all pages. One may be empty although another follows (learn.microsoft.com/graph/paging). */
export function listAzure(client: AzureClient, first: string): Promise<Record<string, unknown>[]> {
  return allPages(first, async (path) => {
    const response = await client({ method: "GET", path });
    return { items: valuesOf(response), next: nextPath(response["@odata.nextLink"] ?? response.nextLink) };
  });
}

/** Drops the link's host, so that the token is never sent to another one. */
function nextPath(link: unknown): string | undefined {
  if (typeof link !== "string" || !URL.canParse(link)) return undefined;
  const { pathname, search } = new URL(link);
  return pathname.replace(/^\/v1\.0(?=\/)/, "") + search;
}

/** Builds an OData filter for a string. */
export function filterFor(member: string, text: string): string {
  return `$filter=${encodeURIComponent(`${member} eq '${text.replaceAll("'", "''")}'`)}`;
}
