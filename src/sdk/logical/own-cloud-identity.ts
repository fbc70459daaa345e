// Who the server itself is at each cloud: by its environment, its pod, its container or its machine. Mounts
// without credentials of their own work as that.

/** Absent: mounts may not work as the server there. All throw an Error if it has no identity there. */
export interface OwnCloudIdentity {
  readonly awsKeys?: () => Promise<OwnAwsKeys>;
  readonly azureToken?: (wanted: WantedAzureToken) => Promise<OwnToken>;
  /** @param scope default: all services of Google Cloud */
  readonly googleToken?: (scope?: string) => Promise<OwnToken>;
}

export interface OwnAwsKeys {
  readonly value: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken: string | undefined;
  };
  /** In wall-clock time; `undefined`: they do not end. */
  readonly endsAtMs: number | undefined;
}

export interface WantedAzureToken {
  /** The service that the token is for, such as `https://graph.microsoft.com`. */
  readonly resource: string;
  /** URL of the cloud's token service. */
  readonly authority: string;
  /** "": as the server's environment says. */
  readonly tenantId: string;
  /** Of one of several identities; "": as the server's environment says. */
  readonly clientId: string;
}

export interface OwnToken {
  readonly value: string;
  /** In wall-clock time. */
  readonly endsAtMs: number | undefined;
}
