// The server's cloud identities (from environment, pod, container or machine), for mounts without
// credentials.

/** An absent member: mounts may not use that identity. Each throws if the server has none. */
export interface OwnCloudIdentity {
  readonly awsKeys?: () => Promise<OwnAwsKeys>;
  readonly awsEnvironment?: () => AwsEnvironment;
  readonly azureToken?: (wanted: WantedAzureToken) => Promise<OwnToken>;
  /** @param scope default: all services of Google Cloud */
  readonly googleToken?: (scope?: string) => Promise<OwnToken>;
}

export interface AwsNetwork {
  /** Default endpoints are the FIPS ones. */
  readonly usesFips?: boolean;
  /** A PEM file with additional CAs. */
  readonly caFile?: string;
}

interface AwsEnvironment extends AwsNetwork {
  /** The region of the server's own identity. */
  readonly region?: string;
}

export interface OwnAwsKeys {
  readonly value: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken: string | undefined;
  };
  /** In wall-clock time; `undefined`: they do not expire. */
  readonly endsAtMs: number | undefined;
}

export interface WantedAzureToken {
  /** The service that the token is for, such as `https://graph.microsoft.com`. */
  readonly resource: string;
  /** URL of the cloud's token service. */
  readonly authority: string;
  /** "": from the server's environment. */
  readonly tenantId: string;
  /** Selects one of several identities; "": from the server's environment. */
  readonly clientId: string;
}

export interface OwnToken {
  readonly value: string;
  /** In wall-clock time. */
  readonly endsAtMs: number | undefined;
}
