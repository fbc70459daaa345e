// The only way for engines and auth methods to reach external systems and pod files. Each mount has separate
// connections, so a hanging server delays only the mount that calls it.

export interface EgressRequest {
  readonly method: "GET" | "POST";
  /**
   * An http or https URL from the mount's configuration; any host is allowed, including this machine. Never
   * build one from a host named in a token.
   */
  readonly url: string;
  /**
   * The configured URL whose response supplied `url`, as with discovery documents. `url` may then be on the
   * same host or a public one, but not on another local or link-local host. "": no configured URL vouches for
   * it, as with a certificate's OCSP server.
   */
  readonly namedBy?: string | undefined;
  /** A GET without credentials, which may be redirected to any address that `namedBy` would permit. */
  readonly isPublic?: true;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Trusted CAs as PEM. Absent or empty: the system's. */
  readonly caPem?: string | undefined;
  /** The TLS client certificate. */
  readonly identity?: ClientIdentity | undefined;
  /** The name that the server's certificate must have. Absent or empty: that of `url`. */
  readonly certifiedName?: string | undefined;
  /** Skips certificate verification. */
  readonly isUnverified?: boolean | undefined;
  /**
   * Marks a request that its caller can do without, of which only a few run concurrently. The signal ends
   * only the wait for a turn: a request that has started continues, and keeps its connection.
   */
  readonly waitSignal?: AbortSignal | undefined;
}

export interface ClientIdentity {
  readonly certificatePem: string;
  readonly keyPem: string;
}

export interface EgressResponse {
  readonly status: number;
  readonly text: string;
  /** The media type, lowercase and without parameters; "" if absent. */
  readonly contentType: string;
  /** The header of that name. */
  readonly retryAfter?: string;
}

/** A request that carries secrets: bytes can be wiped, strings cannot. */
export interface EgressExchangeRequest extends Omit<EgressRequest, "method" | "body"> {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly body?: Uint8Array | undefined;
  /** A machine-local server, such as a cloud metadata service: never proxied. */
  readonly isNearby?: boolean;
  /** Default 4 MiB. */
  readonly maxResponseBytes?: number;
  /** Default 10 s, or 1 s with `isNearby`. */
  readonly timeoutMs?: number;
  /** A shorter limit for connecting, which tells an absent server from a slow one. */
  readonly connectTimeoutMs?: number;
  /** Aborts the request. The server may already have received it. */
  readonly signal?: AbortSignal | undefined;
}

export interface EgressExchangeResponse {
  readonly status: number;
  /** Keyed by lowercase name. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The caller must wipe them if they hold a secret. */
  readonly bytes: Uint8Array;
}

/** Like `Egress.request`, with bytes instead of strings. The only egress available to seals. */
export interface EgressExchange {
  /** @throws EgressError */
  exchange(request: EgressExchangeRequest): Promise<EgressExchangeResponse>;
  close(): void;
}

export type EgressFailure =
  | "busy"
  | "unreachable"
  | "untrusted"
  | "forbidden"
  /** The server rejected the request. */
  | "refused"
  | "timed out"
  | "given up"
  | "redirected"
  | "unusable answer";

/** Nothing was sent, or the server has certainly not executed it. */
export const UNSENT_FAILURES: ReadonlySet<EgressFailure> = new Set<EgressFailure>([
  "busy",
  "unreachable",
  "untrusted",
]);

/** No usable response arrived. The message, for the log, names the server and cause but no secret. */
export class EgressError extends Error {
  readonly failure: EgressFailure;

  constructor(failure: EgressFailure, message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.name = "EgressError";
    this.failure = failure;
  }
}

/** An LDAP server as the mount's configuration names it. */
export interface DirectoryServer {
  /** `ldap://` or `ldaps://`. */
  readonly url: string;
  readonly startTls: boolean;
  readonly tls: {
    /** Absent or empty: the system's CAs. */
    readonly caPem?: string | undefined;
    readonly certificatePem?: string | undefined;
    readonly keyPem?: string | undefined;
    readonly isUnverified: boolean;
    readonly minVersion: "TLSv1.2" | "TLSv1.3";
    readonly maxVersion: "TLSv1.2" | "TLSv1.3";
  };
  readonly connectTimeoutMs: number;
  readonly requestTimeoutMs: number;
}

export interface DirectoryEntry {
  readonly dn: string;
  /** Values by name in lower case. */
  readonly attributes: ReadonlyMap<string, readonly string[]>;
}

export interface DirectorySearch {
  /** RFC 4515 syntax. */
  readonly filter: string;
  readonly attributes: readonly string[];
  /** 0: no paging. */
  readonly pageSize: number;
  /** Default: subtree. A missing base gives an empty result for "entry" and an error for "subtree". */
  readonly scope?: "subtree" | "entry";
  /** A missing base gives an empty result for "subtree" too. */
  readonly allowsMissingBase?: boolean;
  /** The binary ones among `attributes`, returned as hex. */
  readonly binary?: readonly string[];
  /** Omits attributes whose name the server capitalizes differently than `attributes` does. */
  readonly isExactCase?: boolean;
}

/** Bytes, since an Active Directory password is not UTF-8. */
export type DirectoryValues = readonly Uint8Array[];

export interface DirectoryStep {
  readonly operation: "add" | "delete" | "replace";
  readonly attribute: string;
  readonly values: DirectoryValues;
}

/** A change to the entry with this DN (RFC 4511 §4.6 to §4.8). */
export type DirectoryChange = { readonly name: string } & (
  | { readonly kind: "add"; readonly attributes: ReadonlyMap<string, DirectoryValues> }
  | { readonly kind: "modify"; readonly steps: readonly DirectoryStep[] }
  | { readonly kind: "delete" }
);

/** An LDAP connection. Methods throw EgressError if there is no valid response. */
export interface Directory {
  /**
   * An empty name with an empty password binds anonymously.
   * @returns whether the server accepts the credentials
   * @throws EgressError "refused" if the server denies this account regardless of its password
   */
  bind(name: string, password: string): Promise<boolean>;
  /** Referrals to other servers are not followed. */
  search(base: string, search: DirectorySearch): Promise<readonly DirectoryEntry[]>;
  /**
   * @param attribute holds the password: `unicodePwd` in Active Directory
   * @throws EgressError "refused" if the server rejects the password or denies the change
   */
  changePassword(name: string, next: string, attribute: "userPassword" | "unicodePwd"): Promise<void>;
  /**
   * @returns "exists" or "absent" (the entry, or the values to delete) if nothing changed for that reason
   * @throws EgressError "refused" if the server rejects or denies the change
   */
  change(change: DirectoryChange): Promise<"done" | "exists" | "absent">;
}

/** Implicit TLS. Drivers whose protocol upgrades to TLS later do that themselves. */
export interface SocketTls {
  /** Absent or empty: the system's CAs. */
  readonly caPem?: string | undefined;
  /** The TLS client certificate. */
  readonly identity?: ClientIdentity | undefined;
  /** The name that the server's certificate must have. Absent or empty: `host`. */
  readonly certifiedName?: string | undefined;
  readonly isUnverified: boolean;
}

/** A server reached through a protocol driver. */
export type SocketPlace =
  | { readonly host: string; readonly port: number; readonly tls?: SocketTls | undefined }
  /** A Unix socket. */
  | { readonly path: string };

/**
 * Node's `net.Socket`, which this folder may not import. It connects immediately and only to the given
 * address: a driver's `connect` call has no effect.
 */
export type DriverSocket = object;

/** A UDP request. */
export interface DatagramExchange {
  readonly host: string;
  readonly port: number;
  readonly message: Uint8Array;
  readonly timeoutMs: number;
  /** Whether the datagram is the server's response to this request. Others are ignored. */
  isResponse(datagram: Uint8Array): boolean;
}

/** A Kubernetes API server as the mount's configuration names it. */
export interface ClusterPlace {
  readonly url: string;
  /** "": none is configured. */
  readonly caPem: string;
}

export interface OwnClusterAccess {
  readonly token: string;
  /** Every request with the token must use these settings instead of the configured CA. */
  readonly trust: Pick<EgressRequest, "caPem" | "certifiedName">;
}

/** Proof that a client controls a name: an HTTP file, DNS records, or a TLS certificate for a protocol. */
export type HostProof =
  | { readonly kind: "file"; readonly host: string; readonly path: string }
  | { readonly kind: "texts"; readonly host: string }
  | {
      readonly kind: "certificate";
      readonly host: string;
      readonly serverName: string;
      readonly protocol: string;
    };

export interface ProofRules {
  /** Address and port; "": the system resolver. */
  readonly dnsResolver: string;
  /** Networks that may be called even though they are local, link-local or a metadata service. */
  readonly permittedNetworks: readonly string[];
  /** Networks in which no host is called. */
  readonly excludedNetworks: readonly string[];
}

export interface Egress extends EgressExchange {
  /**
   * The client chooses the host, so only permitted addresses are called.
   * @returns one file or certificate (DER), or all TXT records
   * @throws EgressError
   */
  readProof(proof: HostProof, rules: ProofRules): Promise<readonly Uint8Array[]>;
  /** One time-limited exchange. Only a public GET is redirected to another origin. @throws EgressError */
  request(request: EgressRequest): Promise<EgressResponse>;
  /** Resends the request while there is no response. @throws EgressError */
  exchangeDatagrams(exchange: DatagramExchange): Promise<Uint8Array>;
  /** Connects for the duration of `work`. @throws EgressError */
  withDirectory<T>(server: DirectoryServer, work: (directory: Directory) => Promise<T>): Promise<T>;
  /**
   * The caller closes the socket; closing the mount closes any that remain.
   * @param release called instead, also if the mount is already closed, so that a running call can finish
   */
  openSocket(place: SocketPlace, release?: () => void): DriverSocket;
  /** The CA of the cluster that the server runs in. `undefined`: not in a pod. */
  readPodCa(): Promise<string | undefined>;
  /** The token of the server's pod. `undefined`: not in a pod, or `place` is not that pod's API server. */
  ownClusterAccess(place: ClusterPlace): Promise<OwnClusterAccess | undefined>;
  /** Called by the core when the mount closes. Running external calls finish within their deadline. */
  close(): void;
}
