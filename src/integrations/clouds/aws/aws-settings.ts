import type { SecretLocation } from "#sdk/framework/secret-location.ts";
import type { AwsNetwork } from "#sdk/logical/own-cloud-identity.ts";

/** The sources of credentials. The first that has any is used, in the order of these members. */
export interface AwsCredentialSettings extends AwsNetwork {
  readonly keys: AwsKeyLocations | undefined;
  readonly webIdentity: WebIdentity | undefined;
  readonly sharedFile: SharedFile;
  readonly container: ContainerCredentials | undefined;
  /** URL of the instance metadata service; `undefined`: disabled. */
  readonly metadataAddress: string | undefined;
  /** URL of the token service; `undefined`: that of the region. */
  readonly stsEndpoint: string | undefined;
  /** A role to assume with the credentials of that source. */
  readonly role?: Omit<WebIdentity, "tokenFile">;
}

export interface AwsKeyLocations {
  readonly id: SecretLocation;
  readonly secret: SecretLocation;
  readonly sessionToken: SecretLocation | undefined;
}

/** A role assumed with a token, such as that of the pod's service account. */
export interface WebIdentity {
  readonly roleArn: string;
  readonly tokenFile: string;
  readonly sessionName: string;
}

export interface SharedFile {
  /** `undefined`: there is no home directory to look in. */
  readonly credentialsPath: string | undefined;
  readonly configPath: string | undefined;
  readonly profile: string;
  /** The profile was named: its absence is an error. */
  readonly isRequired: boolean;
}

export interface ContainerCredentials {
  readonly url: string;
  readonly token: SecretLocation | undefined;
}
