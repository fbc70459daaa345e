// Couchbase local users, through the REST API (docs.couchbase.com/server/current/rest-api/rbac.html).

import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { limitInternationalHosts } from "#lib/base/international-hosts.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { holdsCertificates } from "#lib/crypto/certificate-check.ts";
import { type ApiServer, isFound, unlessAbsent } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import {
  type ConnectionDetails,
  type CredentialUpdate,
  type DatabasePlugin,
  type Line,
  type NewAccount,
  passwordOf,
  type Session,
  textIn,
} from "../plugin.ts";
import { basicLogin, callServer, readStatement, type WebCall } from "../web-server.ts";

interface CouchbaseSettings {
  /** Any one can serve the whole cluster. */
  readonly servers: readonly ApiServer[];
  readonly username: string;
}

const [PORT, TLS_PORT] = [8091, 18_091];

export const couchbasePlugin: DatabasePlugin<CouchbaseSettings> = {
  names: ["couchbase-database-plugin"],
  credentialTypes: ["password"],
  needsStatements: false,
  hasLiteralStatements: true,
  supportsExpiration: false,
  defaultName:
    '{{printf "V_%s_%s_%s_%s" (printf "%s" .DisplayName | uppercase | truncate 64) (printf "%s" .RoleName | uppercase | truncate 64) (random 20 | uppercase) (unix_time) | truncate 128}}',
  settingsOf(details) {
    const username = textIn(details, "username");
    const hosts = hostsIn(details);
    if (username === "") throwInvalid("username cannot be empty");
    const trust = { isUnverified: details.insecure_tls === true, caPem: authoritiesIn(details) };
    return { servers: hosts.map((url) => ({ product: "Couchbase", url, ...trust })), username };
  },
  serversOf: ({ servers }) => servers.map(({ url }) => url),
  async connect({ servers, username }, password, line) {
    let failure: unknown;
    for (const server of servers) {
      const login = { ...server, headers: basicLogin(username, password) };
      const session = new CouchbaseSession(login, username, line);
      try {
        await session.logIn();
        return session;
      } catch (error) {
        if (!(error instanceof EgressError)) throw error;
        failure ??= error;
      }
    }
    throw failure;
  },
};

function hostsIn(details: ConnectionDetails): string[] {
  const written = textIn(details, "hosts");
  if (written === "") throwInvalid("hosts cannot be empty");
  const isSecure = details.tls === true || written.startsWith("couchbases://");
  if (details.tls === true && !written.startsWith("couchbases://")) {
    throwInvalid("hosts list must start with couchbases:// for TLS connection");
  }
  limitInternationalHosts(written.split(","));
  return written.split(",").map((part) => {
    const [host = ""] = part
      .trim()
      .replace(/^(?:couchbases?|https?):\/\//, "")
      .split(/[/?]/);
    const hasPort = /:\d+$/.test(host) && !host.endsWith("]");
    const port = isSecure ? TLS_PORT : PORT;
    const url = `${isSecure ? "https" : "http"}://${host}${hasPort ? "" : `:${port}`}`;
    return host !== "" && URL.canParse(url) ? url : throwInvalid("hosts: expected couchbase://host1,host2");
  });
}

function authoritiesIn(details: ConnectionDetails): string {
  const encoded = textIn(details, "base64pem");
  if (encoded === "") return details.tls === true ? throwInvalid("base64pem cannot be empty") : "";
  const pem = utf8Text(decodeBase64(encoded) ?? new Uint8Array());
  return holdsCertificates(pem) ? pem : throwInvalid("base64pem: expected certificates as PEM, in base64");
}

/** For a role without statements, as in Vault. */
const DEFAULTS = ['{"roles": [{"role": "ro_admin"}]}'];

interface Role {
  readonly role?: string;
  readonly bucket_name?: string;
  readonly scope_name?: string;
  readonly collection_name?: string;
}

class CouchbaseSession implements Session {
  readonly #server: ApiServer;
  readonly #ownName: string;
  readonly #line: Line;

  constructor(server: ApiServer, ownName: string, line: Line) {
    this.#server = server;
    this.#ownName = ownName;
    this.#line = line;
  }

  async logIn(): Promise<void> {
    await this.#call({ method: "GET", path: "/whoami", field: "hosts" });
  }

  async create({ username, credential, statements }: NewAccount): Promise<void> {
    const field = "creation_statements";
    const sent = readStatement(field, statements.length > 0 ? statements : DEFAULTS);
    // Keys are case-insensitive, as in Vault.
    const { roles = [], groups = [] } = Object.fromEntries(
      Object.entries(sent).map(([name, value]) => [name.toLowerCase(), value]),
    ) as { roles?: Role[]; groups?: string[] };
    if (!Array.isArray(roles) || !Array.isArray(groups))
      throwInvalid(`${field}: roles and groups must be lists`);
    if (await this.exists(username))
      throw new RejectedCallError("taken", `the user ${JSON.stringify(username)} already exists`);
    const password = passwordOf(credential, "couchbase");
    const form = { password, roles: roles.map(textOf).join(), groups: groups.join() };
    await this.#call({ method: "PUT", path: pathOf(username), form, field, secret: password });
  }

  exists(username: string): Promise<boolean> {
    return isFound(this.#call({ method: "GET", path: pathOf(username), field: "username" }));
  }

  drop(username: string): Promise<"absent" | undefined> {
    return unlessAbsent(this.#call({ method: "DELETE", path: pathOf(username), field: "revocation" }));
  }

  /** A user keeps only the roles that come with the new password. */
  async setCredential({ username, credential }: CredentialUpdate): Promise<void> {
    const password = passwordOf(credential, "couchbase");
    const common = { field: "username", secret: password } as const;
    if (username === this.#ownName) {
      await this.#call({ method: "POST", path: "/controller/changePassword", form: { password }, ...common });
      return;
    }
    const {
      roles = [],
      groups = [],
      name = "",
    } = (await this.#call({
      method: "GET",
      path: pathOf(username),
      field: "username",
    })) as { roles?: (Role & { origins?: { type: string }[] })[]; groups?: string[]; name?: string };
    const own = roles.filter(({ origins }) => origins?.some(({ type }) => type === "user") ?? true);
    const form = { password, name, roles: own.map(textOf).join(), groups: groups.join() };
    await this.#call({ method: "PUT", path: pathOf(username), form, ...common });
  }

  /** Users have no expiration time in Couchbase. */
  async extend(): Promise<void> {}

  #call(call: WebCall): Promise<unknown> {
    return callServer(this.#server, call, this.#line);
  }
}

/** `data_reader[bucket:scope:collection]` */
function textOf({ role, bucket_name: bucket, scope_name: scope, collection_name: collection }: Role): string {
  if (!role) throwInvalid('creation_statements: each role needs a name: {"role": "ro_admin"}');
  const place = [bucket, scope, collection].filter((part) => part && part !== "*");
  if (bucket === "*") return `${role}[*]`;
  return place.length === 0 ? role : `${role}[${place.join(":")}]`;
}

function pathOf(username: string): string {
  return `/settings/rbac/users/local/${encodeURIComponent(username)}`;
}
