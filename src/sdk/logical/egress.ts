// The way out: engines and auth methods reach other servers and the files of their pod through this port
// alone. Each mount has its own, with its own connections, so a server that hangs delays nobody but the mount
// that asks it.

export interface EgressRequest {
  readonly method: "GET" | "POST";
  /**
   * An http or https address that the mount's configuration names. It may lie anywhere, on this machine too.
   * Never build one from a host that a token names.
   */
  readonly url: string;
  /**
   * Set where an answer names `url`, as discovery documents do: the configured address that gave this answer.
   * Then `url` may lie on the same host or on a public one, but on no other host of this machine or its link.
   * "": no configured address stands behind it, as where a certificate names its OCSP server.
   */
  readonly namedBy?: string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** PEM of the authorities to trust. Absent or empty: those that the system trusts. */
  readonly caPem?: string | undefined;
  /** Shown to the server. */
  readonly identity?: ClientIdentity | undefined;
  /** The name that the server's certificate must have. Absent or empty: that of `url`. */
  readonly certifiedName?: string | undefined;
  /** Every certificate will do. */
  readonly isUnverified?: boolean | undefined;
}

/** A certificate with its private key. */
export interface ClientIdentity {
  readonly certificatePem: string;
  readonly keyPem: string;
}

export interface EgressResponse {
  readonly status: number;
  readonly text: string;
  /** Of the header, without parameters and in lower case; "" when there is none. */
  readonly contentType: string;
}

/** A request that carries secrets: bytes can be wiped, strings cannot. */
export interface EgressExchangeRequest extends Omit<EgressRequest, "method" | "body"> {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly body?: Uint8Array | undefined;
  /**
   * The server belongs to this machine, as the metadata service of its cloud does: it is called directly,
   * never through a proxy, and for a second at most.
   */
  readonly isNearby?: boolean;
  /** Default 4 MiB. */
  readonly maxResponseBytes?: number;
  /** Default 10 s. */
  readonly timeoutMs?: number;
  /** Gives the request up, as that of an act. The server may have received it. */
  readonly signal?: AbortSignal | undefined;
}

export interface EgressExchangeResponse {
  readonly status: number;
  /** By names in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The caller must wipe them if they hold a secret. */
  readonly bytes: Uint8Array;
}

/** As `Outside.request`, with bytes instead of text. Seals have no other way out. */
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
  /** By the server, for a reason of its own. */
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

/** No usable answer came. The message names the server and the cause, for the log; it holds no secret. */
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
    /** Absent or empty: the authorities that the system trusts. */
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
  /** As of RFC 4515. */
  readonly filter: string;
  readonly attributes: readonly string[];
  /** 0: the answer is not paged. */
  readonly pageSize: number;
  /** Default: the whole subtree. An entry that does not exist gives an empty answer, a subtree an error. */
  readonly scope?: "subtree" | "entry";
  /** Those of `attributes` whose values are bytes. They come in hexadecimal. */
  readonly binary?: readonly string[];
}

/** Bytes, since a password of Active Directory is no text in UTF-8. */
export type DirectoryValues = readonly Uint8Array[];

/** Of one attribute. */
export interface DirectoryStep {
  readonly operation: "add" | "delete" | "replace";
  readonly attribute: string;
  readonly values: DirectoryValues;
}

/** Of the entry with this distinguished name (RFC 4511 §4.6 to §4.8). */
export type DirectoryChange = { readonly name: string } & (
  | { readonly kind: "add"; readonly attributes: ReadonlyMap<string, DirectoryValues> }
  | { readonly kind: "modify"; readonly steps: readonly DirectoryStep[] }
  | { readonly kind: "delete" }
);

/** A connection to an LDAP server. Its methods throw an EgressError for no proper answer. */
export interface Directory {
  /**
   * An empty name with an empty password binds anonymously.
   * @returns whether the server accepts them
   * @throws EgressError "refused" when the server does not let this account in, whatever its password is
   */
  bind(name: string, password: string): Promise<boolean>;
  /** Referrals to other servers are not followed. */
  search(base: string, search: DirectorySearch): Promise<readonly DirectoryEntry[]>;
  /**
   * @param attribute that holds passwords there: `unicodePwd` in Active Directory
   * @throws EgressError "refused" when the server refuses this password, or this account's change
   */
  changePassword(name: string, next: string, attribute: "userPassword" | "unicodePwd"): Promise<void>;
  /**
   * @returns "exists": there is such an entry already, and "absent": there is none, or not the values to
   * delete. Nothing has changed then
   * @throws EgressError "refused" when the server does not want the change, or this account may not make it
   */
  change(change: DirectoryChange): Promise<"done" | "exists" | "absent">;
}

/** TLS from the first byte on. Drivers whose protocol begins it later do so themselves. */
export interface SocketTls {
  /** Absent or empty: the authorities that the system trusts. */
  readonly caPem?: string | undefined;
  /** Shown to the server. */
  readonly identity?: ClientIdentity | undefined;
  /** The name that the server's certificate must have. Absent or empty: `host`. */
  readonly certifiedName?: string | undefined;
  readonly isUnverified: boolean;
}

/** A server with a protocol of its own, for which there is a driver. */
export type SocketPlace =
  | { readonly host: string; readonly port: number; readonly tls?: SocketTls | undefined }
  /** A socket in the file system. */
  | { readonly path: string };

/**
 * Node's `net.Socket`, which this folder may not name. It connects at once, and to this place only: a
 * driver's own call of `connect` changes nothing.
 */
export type DriverSocket = object;

/** A question by UDP. */
export interface DatagramExchange {
  readonly host: string;
  readonly port: number;
  readonly message: Uint8Array;
  readonly timeoutMs: number;
  /** Whether the server has sent this, for this question. All else is ignored. */
  isResponse(datagram: Uint8Array): boolean;
}

/** A file that Kubernetes puts into every pod. */
export type PodFile = "token" | "ca.crt";

/**
 * The proof that a client holds a name: a file of his web server, records in the DNS, or the certificate
 * that his server has for a protocol.
 */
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
  /** Address and port of the resolver; "": that of the system. */
  readonly dnsResolver: string;
  /** Networks in which hosts are called although they lie on this machine, its link or a metadata service. */
  readonly permittedNetworks: readonly string[];
  /** Networks in which no host is called. */
  readonly excludedNetworks: readonly string[];
}

export interface Egress extends EgressExchange {
  /**
   * Reads a proof. Whoever asks for it has chosen the host, so only permitted addresses are called.
   * @returns one file or certificate (DER), or all text records
   * @throws EgressError
   */
  readProof(proof: HostProof, rules: ProofRules): Promise<readonly Uint8Array[]>;
  /**
   * One exchange, within a time limit. Redirects of a GET are followed on the configured origin only.
   * @throws EgressError
   */
  request(request: EgressRequest): Promise<EgressResponse>;
  /** The question is sent again while there is no answer. @throws EgressError */
  exchangeDatagrams(exchange: DatagramExchange): Promise<Uint8Array>;
  /** Connects for the duration of `work`. @throws EgressError */
  withDirectory<T>(server: DirectoryServer, work: (directory: Directory) => Promise<T>): Promise<T>;
  /** The driver's user closes it. Connections that are still open when the mount is closed end then. */
  openSocket(place: SocketPlace): DriverSocket;
  /** Read anew each time, since Kubernetes replaces it. `undefined`: no pod, or no right to read it. */
  readPodFile(name: PodFile): Promise<string | undefined>;
  /** Called by the core when the mount is closed. Acts that are under way end within their time limit. */
  close(): void;
}
