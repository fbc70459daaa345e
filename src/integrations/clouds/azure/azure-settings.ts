import type { SecretLocation } from "#sdk/framework/secret-location.ts";

export interface AzureCredentialSettings {
  /** The audience of tokens: the URL that all key vaults of the cloud share. */
  readonly resource: string;
  /** An application of this tenant; without a secret or a token, an identity of the machine. */
  readonly clientId: string | undefined;
  /** Selects an identity of the machine instead of `clientId`. */
  readonly objectId?: string | undefined;
  readonly tenantId: string | undefined;
  readonly clientSecret: SecretLocation | undefined;
  /** A pod's token that stands for the application (workload identity). */
  readonly federatedTokenFile: string | undefined;
  /** Returns a federated token that stands for the application. */
  readonly federatedToken?: (() => Promise<string>) | undefined;
  /** URL of the token service. */
  readonly authority: string;
  /** Where App Service, Container Apps and Azure Arc give tokens. */
  readonly identity?: IdentityService | undefined;
  /** URL of the instance metadata service; `undefined`: disabled. */
  readonly metadataAddress: string | undefined;
}

export interface IdentityService {
  readonly url: string;
  /** Proves that the request is local. `undefined`: a file in `keyFolder` does, as in Azure Arc. */
  readonly header: SecretLocation | undefined;
  readonly keyFolder: string;
}
