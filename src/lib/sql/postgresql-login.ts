// What a connection_url requires of the login (https://www.postgresql.org/docs/current/libpq-connect.html):
// if a server does not meet these requirements, no password is sent.
import { throwInvalid } from "#lib/base/vault-error.ts";

/** Login methods that servers request. `none`: no password, as with `trust` or a certificate. */
const METHODS = ["none", "password", "md5", "scram-sha-256"] as const;
export type LoginMethod = (typeof METHODS)[number];
/** Supported by libpq, but not by the driver. */
const FOREIGN_METHODS = ["gss", "sspi", "oauth"];

const TLS_VERSIONS = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"] as const;
type TlsVersion = (typeof TLS_VERSIONS)[number];

/** Requirements that the driver cannot check, with the values that require nothing. */
const UNSUPPORTED: Readonly<Record<string, readonly string[]>> = {
  gssencmode: ["disable", "prefer"],
  min_protocol_version: ["3.0"],
  requirepeer: [],
  sslcertmode: ["allow", "disable"],
};

export interface LoginRequirements {
  /** Undefined: any. */
  readonly methods: readonly LoginMethod[] | undefined;
  /** Requires channel binding to the server's certificate (RFC 5929 §4). */
  readonly bindsChannel: boolean;
  readonly minTls?: TlsVersion;
  readonly maxTls?: TlsVersion;
}

export function loginRequirements(words: ReadonlyMap<string, string>): LoginRequirements {
  for (const [name, harmless] of Object.entries(UNSUPPORTED)) {
    const value = words.get(name) || harmless[0];
    if (value !== undefined && !harmless.includes(value))
      throwInvalid(`connection_url: ${name}=${value} is not supported by Coffer`);
  }
  const binding = words.get("channel_binding") || "prefer";
  if (!["disable", "prefer", "require"].includes(binding))
    throwInvalid("connection_url: channel_binding must be disable, prefer or require");
  const minTls = tlsVersion(words, "ssl_min_protocol_version");
  const maxTls = tlsVersion(words, "ssl_max_protocol_version");
  return {
    methods: methodsOf(words.get("require_auth") ?? ""),
    bindsChannel: binding === "require",
    ...(minTls && { minTls }),
    ...(maxTls && { maxTls }),
  };
}

/** A list of allowed methods, or of forbidden ones, each with an exclamation mark. */
function methodsOf(text: string): readonly LoginMethod[] | undefined {
  if (text === "") return undefined;
  const named = text.split(",").map((one) => one.trim());
  const isExcluding = named.every((one) => one.startsWith("!"));
  const names = isExcluding ? named.map((one) => one.slice(1)) : named;
  const unknown = names.find((one) => ![...METHODS, ...FOREIGN_METHODS].includes(one));
  if (unknown !== undefined) {
    throwInvalid(
      `connection_url: require_auth: expected some of ${METHODS.join(", ")}, or some of them each with !`,
    );
  }
  const methods = METHODS.filter((method) => names.includes(method) !== isExcluding);
  if (methods.length === 0) {
    throwInvalid(
      `connection_url: require_auth: Coffer supports ${METHODS.slice(1).join(", ")} or a certificate (none)`,
    );
  }
  return methods;
}

function tlsVersion(words: ReadonlyMap<string, string>, name: string): TlsVersion | undefined {
  const text = words.get(name);
  if (!text) return undefined;
  const version = TLS_VERSIONS.find((one) => one.toLowerCase() === text.toLowerCase());
  return version ?? throwInvalid(`connection_url: ${name} must be one of ${TLS_VERSIONS.join(", ")}`);
}

const BOUND_METHOD = "SCRAM-SHA-256-PLUS";

interface Connection {
  on(event: string, listener: (message: { mechanisms: readonly string[] }) => void): unknown;
}

/** Enforces the login requirements of a connection: the driver accepts whatever method a server wants. */
export class WatchedLogin {
  readonly #requirements: LoginRequirements;
  readonly #rejection: new (
    message: string,
  ) => Error;
  #method: LoginMethod = "none";
  #isBound = false;
  /** With SCRAM, the server also proves that it knows the password. */
  #hasServerProved = false;

  constructor(requirements: LoginRequirements, rejection: new (message: string) => Error) {
    this.#rejection = rejection;
    this.#requirements = requirements;
  }

  /** @param connection of the driver, before it connects */
  watch(connection: Connection): void {
    connection.on("authenticationCleartextPassword", () => {
      this.#method = "password";
    });
    connection.on("authenticationMD5Password", () => {
      this.#method = "md5";
    });
    connection.on("authenticationSASL", ({ mechanisms }) => {
      this.#method = "scram-sha-256";
      this.#isBound = mechanisms.includes(BOUND_METHOD);
    });
    connection.on("authenticationSASLFinal", () => {
      this.#hasServerProved = true;
    });
  }

  /** Called at the password request and after authentication. @throws the constructor's `rejection` */
  requireAllowed(isIn = false): void {
    const { methods, bindsChannel } = this.#requirements;
    if (methods && !methods.includes(this.#method)) {
      const way =
        this.#method === "none" ? "does not request a password" : `requests the password by ${this.#method}`;
      throw new this.#rejection(`connection_url: the server ${way}, which require_auth does not allow`);
    }
    if (bindsChannel && !this.#isBound) {
      throw new this.#rejection(
        "connection_url: the server does not bind the login to its certificate, as channel_binding=require requires",
      );
    }
    const isRequired = methods !== undefined || bindsChannel;
    if (isRequired && isIn && this.#method === "scram-sha-256" && !this.#hasServerProved)
      throw new this.#rejection("connection_url: the server did not prove that it knows the password");
  }
}
