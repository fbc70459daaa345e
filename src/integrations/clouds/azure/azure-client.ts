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

/** As which calls are made. */
export interface Application {
  readonly tenantId: string;
  readonly clientId: string;
  readonly environment: string;
}

/** A part of Azure, for which tokens of its own are needed. */
export type AzurePart = "graph" | "manager";

export interface AzureCall {
  readonly method: EgressExchangeRequest["method"];
  /** With its leading slash. */
  readonly path: string;
  readonly body?: object;
  /** Sent twice, it changes nothing more than once. Default: only additions to something are not. */
  readonly isRepeatable?: boolean;
}

/** @returns the answer's JSON. @throws ServiceRejection, EgressError */
export type AzureClient = (call: AzureCall) => Promise<Record<string, unknown>>;

/** @param proof its secret, or what makes tokens of an issuer that it trusts */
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
    const { bytes } = await account.call((token) =>
      bearerCall(token, { ...request, ...(body && { body: () => utf8(JSON.stringify(body)) }) }),
    );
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

/** Without the host, which is the client's own: no other one gets its token. */
function nextPath(link: unknown): string | undefined {
  if (typeof link !== "string" || !URL.canParse(link)) return undefined;
  const { pathname, search } = new URL(link);
  return pathname.replace(/^\/v1\.0(?=\/)/, "") + search;
}

/** For a text in a filter of OData. */
export function filterFor(member: string, text: string): string {
  return `$filter=${encodeURIComponent(`${member} eq '${text.replaceAll("'", "''")}'`)}`;
}
