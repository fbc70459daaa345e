// Elasticsearch: users of its native realm (elastic.co/docs/api/doc/elasticsearch/group/endpoint-security).
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type ApiServer, afterFirstStep, isFound, unlessAbsent } from "#sdk/framework/server-api.ts";
import { isWebAddress } from "#sdk/framework/web-address.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import {
  type CredentialUpdate,
  type DatabasePlugin,
  type Line,
  type NewAccount,
  passwordOf,
  type Session,
  textIn,
} from "../plugin.ts";
import { basicLogin, callServer, readStatement, type WebCall } from "../web-server.ts";

interface ElasticsearchSettings {
  readonly server: ApiServer;
  readonly username: string;
}

export const elasticsearchPlugin: DatabasePlugin<ElasticsearchSettings> = {
  names: ["elasticsearch-database-plugin"],
  credentialTypes: ["password"],
  needsStatements: true,
  hasLiteralStatements: true,
  supportsExpiration: false,
  defaultName:
    '{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 15) (.RoleName | truncate 15) (random 20) (unix_time) | truncate 100 }}',
  settingsOf(details) {
    const [url, username] = [textIn(details, "url"), textIn(details, "username")];
    if (username === "") throwInvalid('"username" must be provided');
    if (url === "") throwInvalid('"url" must be provided');
    if (!isWebAddress(url)) throwInvalid("url must begin with https:// or http://");
    if (textIn(details, "ca_path") !== "")
      throwInvalid("ca_path is not supported: pass the certificates as ca_cert");
    const [certificatePem, keyPem] = [textIn(details, "client_cert"), textIn(details, "client_key")];
    const server = {
      product: "Elasticsearch",
      url: withoutLastSlashes(url) + (details.use_old_xpack === true ? "/_xpack/security" : "/_security"),
      caPem: textIn(details, "ca_cert"),
      certifiedName: textIn(details, "tls_server_name"),
      isUnverified: details.insecure === true,
      ...(certificatePem !== "" && { identity: { certificatePem, keyPem } }),
    };
    return { server, username };
  },
  serversOf: ({ server }) => [server.url],
  async connect({ server, username }, password, line) {
    const session = new ElasticsearchSession({ ...server, headers: basicLogin(username, password) }, line);
    await session.logIn();
    return session;
  },
};

/** Only checks whether the engine's own account has permission to read roles. */
const ANY_ROLE = "vault-test";

class ElasticsearchSession implements Session {
  readonly #server: ApiServer;
  readonly #line: Line;

  constructor(server: ApiServer, line: Line) {
    this.#server = server;
    this.#line = line;
  }

  async logIn(): Promise<void> {
    await this.#call({ method: "GET", path: "/_authenticate", field: "url" });
  }

  async verify(): Promise<void> {
    await isFound(this.#call({ method: "GET", path: pathOf("role", ANY_ROLE), field: "username" }));
  }

  async create({ username, credential, statements }: NewAccount): Promise<void> {
    const field = "creation_statements";
    const { elasticsearch_roles: roles, elasticsearch_role_definition: definition } = readStatement(
      field,
      statements,
    );
    const hasRoles = Array.isArray(roles) && roles.length > 0;
    const hasOwn =
      typeof definition === "object" && definition !== null && Object.keys(definition).length > 0;
    if (hasRoles && hasOwn)
      throwInvalid('"elasticsearch_roles" and "elasticsearch_role_definition" are mutually exclusive');
    const password = passwordOf(credential, "elasticsearch");
    // Both are deleted with the user, so neither may exist already.
    if ((await this.exists(username)) || (await this.#has("role", username)))
      throw new RejectedCallError("taken", `a user or role ${JSON.stringify(username)} already exists`);
    if (hasOwn) await this.#call({ method: "PUT", path: pathOf("role", username), body: definition, field });
    const body = { password, roles: hasOwn ? [username] : (roles ?? []) };
    const make = () =>
      this.#call({ method: "PUT", path: pathOf("user", username), body, field, secret: password });
    await (hasOwn ? afterFirstStep(make) : make());
  }

  exists(username: string): Promise<boolean> {
    return this.#has("user", username);
  }

  async names(): Promise<readonly string[]> {
    const users = await this.#call({ method: "GET", path: "/user", field: "username" });
    return Object.keys(users as object);
  }

  lock(username: string): Promise<boolean> {
    const path = `${pathOf("user", username)}/_disable`;
    return isFound(this.#call({ method: "PUT", path, field: "revocation" }));
  }

  async drop(username: string): Promise<"absent" | undefined> {
    const drop = (kind: "user" | "role") =>
      unlessAbsent(this.#call({ method: "DELETE", path: pathOf(kind, username), field: "revocation" }));
    const outcome = await drop("user");
    await drop("role");
    return outcome;
  }

  async setCredential({ username, credential }: CredentialUpdate): Promise<void> {
    const password = passwordOf(credential, "elasticsearch");
    const path = `${pathOf("user", username)}/_password`;
    await this.#call({ method: "PUT", path, body: { password }, field: "username", secret: password });
  }

  /** Users have no expiration time in Elasticsearch. */
  async extend(): Promise<void> {}

  #has(kind: "user" | "role", name: string): Promise<boolean> {
    return isFound(this.#call({ method: "GET", path: pathOf(kind, name), field: "username" }));
  }

  #call(call: WebCall): Promise<unknown> {
    return callServer(this.#server, call, this.#line);
  }
}

function pathOf(kind: "user" | "role", name: string): string {
  return `/${kind}/${encodeURIComponent(name)}`;
}
