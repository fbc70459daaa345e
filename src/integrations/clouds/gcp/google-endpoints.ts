// Custom endpoints for Google's services, as used in private networks.
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { addressOf, isWebAddress } from "#sdk/framework/web-address.ts";

/** The services that may have another address, by the names that Vault gives them. */
const SERVICES = {
  api: "https://www.googleapis.com",
  iam: "https://iam.googleapis.com",
  crm: "https://cloudresourcemanager.googleapis.com",
  compute: "https://compute.googleapis.com",
} as const;

export type GoogleEndpoints = Readonly<Partial<Record<keyof typeof SERVICES, string>>>;

/** An empty endpoint restores the default. @throws VaultError invalid_request */
export function withEndpoints(
  before: GoogleEndpoints,
  sent: Readonly<Record<string, string>>,
): GoogleEndpoints {
  for (const [name, endpoint] of Object.entries(sent)) {
    if (!Object.hasOwn(SERVICES, name)) {
      throwInvalid("invalid custom endpoint type. Available types are: 'api', 'iam', 'crm', 'compute'");
    }
    if (endpoint !== "" && !isWebAddress(addressOf(endpoint)))
      throwInvalid(`custom_endpoint: ${name}: expected a host or an http or https URL`);
  }
  const entries = Object.entries({ ...before, ...sent }).filter(([, endpoint]) => endpoint !== "");
  return Object.fromEntries(entries);
}

/** @param url at one of the usual addresses of Google */
export function urlAt(endpoints: GoogleEndpoints, url: string): string {
  for (const [name, endpoint] of Object.entries(endpoints)) {
    const usual = SERVICES[name as keyof GoogleEndpoints];
    if (url.startsWith(`${usual}/`)) return withoutLastSlashes(addressOf(endpoint)) + url.slice(usual.length);
  }
  return url;
}

/** Whether `after` sends access tokens to a new host that is not Google's. */
export function addsForeignEndpoint(before: GoogleEndpoints, after: GoogleEndpoints): boolean {
  const originOf = (endpoint: string): string => new URL(addressOf(endpoint)).origin;
  const known = new Set(Object.values(before).map(originOf));
  return Object.values(after)
    .map(originOf)
    .some((origin) => !known.has(origin) && !/^https:.*\.googleapis\.com$/.test(origin));
}
