import type { SecretLocation } from "#sdk/framework/secret-location.ts";

/** The sources of credentials. The first that is set is used, in the order of these members. */
export interface AliCloudCredentialSettings {
  readonly keys: AliCloudKeyLocations | undefined;
  readonly oidc: OidcRole | undefined;
  /** URL of the instance metadata service; `undefined`: disabled. */
  readonly metadataAddress: string | undefined;
  /** URL of the token service. */
  readonly stsEndpoint: string;
  /** Used while `stsEndpoint` is unreachable. */
  readonly publicStsEndpoint?: string;
}

export interface AliCloudKeyLocations {
  readonly id: SecretLocation;
  readonly secret: SecretLocation;
  readonly securityToken: SecretLocation | undefined;
}

/** A role assumed with a token, such as that of the pod's service account (RRSA). */
export interface OidcRole {
  readonly roleArn: string;
  readonly providerArn: string;
  readonly tokenFile: string;
  readonly sessionName: string;
}
