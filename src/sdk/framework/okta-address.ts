import { withoutLastSlashes } from "#lib/base/slashes.ts";

export interface OktaOrganization {
  /** The first label of the host name. */
  readonly orgName: string;
  /** Such as `oktapreview.com`, or the full URL of a custom domain. "": `okta.com`. */
  readonly baseUrl: string;
}

export function oktaAddress({ orgName, baseUrl }: OktaOrganization): string {
  const isWhole = /^https?:\/\//.test(baseUrl);
  return withoutLastSlashes(isWhole ? baseUrl : `https://${orgName}.${baseUrl || "okta.com"}`);
}

/** Settings of old versions of Vault chose between two hosts. */
export function oktaHost(production: boolean | undefined): string {
  return production === false ? "oktapreview.com" : "";
}
