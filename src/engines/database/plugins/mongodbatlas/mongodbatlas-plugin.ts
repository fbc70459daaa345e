// MongoDB Atlas: database users of a project, by its Administration API
// (https://www.mongodb.com/docs/atlas/reference/api-resources-spec/v2/#tag/Database-Users).
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { md5Of } from "#lib/crypto/hash-function.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { ApiRejection, type ApiServer, isFound, unlessAbsent } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { EgressExchange, EgressExchangeResponse } from "#sdk/logical/egress.ts";
import {
  type CredentialUpdate,
  type DatabasePlugin,
  type Line,
  type NewAccount,
  passwordOf,
  type Session,
  textIn,
} from "../plugin.ts";
import { callServer, readStatement, type WebCall } from "../web-server.ts";

interface AtlasSettings {
  readonly name: string;
  readonly key: string;
  readonly project: string;
}

const API = "https://cloud.mongodb.com/api/atlas/v2";

export const mongodbatlasPlugin: DatabasePlugin<AtlasSettings> = {
  names: ["mongodbatlas-database-plugin"],
  credentialTypes: ["password"],
  hasOwnKey: true,
  needsStatements: true,
  hasLiteralStatements: true,
  supportsExpiration: false,
  defaultName: '{{ printf "v-%s-%s" (.RoleName | truncate 15) (random 20) | truncate 20 }}',
  settingsOf(details) {
    const [name, key, project] = ["public_key", "private_key", "project_id"].map((field) =>
      textIn(details, field),
    ) as [string, string, string];
    if (name === "") throwInvalid("public_key is not set");
    if (key === "") throwInvalid("private_key is not set");
    if (!/^[0-9a-f]{24}$/.test(project))
      throwInvalid("project_id: expected the 24 hexadecimal digits of a project");
    return { name, key, project };
  },
  // The key signs requests and is never sent.
  serversOf: () => [],
  async connect({ name, key, project }, _password, line) {
    const server = {
      product: "MongoDB Atlas",
      url: `${API}/groups/${project}/databaseUsers`,
      headers: { Accept: "application/vnd.atlas.2023-01-01+json" },
    };
    return new MongodbatlasSession(server, {
      web: withDigestLogin(line.web, { name, key }),
      signal: line.signal,
    });
  },
};

const ADMIN = "admin";

class MongodbatlasSession implements Session {
  readonly #server: ApiServer;
  readonly #line: Pick<Line, "web" | "signal">;

  constructor(server: ApiServer, line: Pick<Line, "web" | "signal">) {
    this.#server = server;
    this.#line = line;
  }

  async verify(): Promise<void> {
    await this.#call({
      method: "GET",
      path: "?itemsPerPage=1",
      field: "public_key, private_key, project_id",
    });
  }

  async create({ username, credential, statements }: NewAccount): Promise<void> {
    const field = "creation_statements";
    const { database_name: databaseName, roles, scopes } = readStatement(field, statements);
    if (!Array.isArray(roles) || roles.length === 0)
      throwInvalid("roles array is required in creation statement");
    const password = passwordOf(credential, "mongodbatlas");
    const user = {
      username,
      password,
      databaseName: databaseName || ADMIN,
      roles,
      ...(scopes !== undefined && { scopes }),
    };
    try {
      await this.#call({ method: "POST", path: "", body: user, field, secret: password });
    } catch (error) {
      const isTaken = error instanceof ApiRejection && error.status === 409;
      throw isTaken ? new RejectedCallError("taken", error.message, { cause: error }) : error;
    }
  }

  exists(username: string): Promise<boolean> {
    return isFound(this.#call({ method: "GET", path: pathOf(username), field: "username" }));
  }

  async drop(username: string, statements: readonly string[]): Promise<"absent" | undefined> {
    const field = "revocation_statements";
    const { database_name: database } = readStatement(field, statements);
    const path = pathOf(username, String(database || ADMIN));
    return await unlessAbsent(this.#call({ method: "DELETE", path, field }));
  }

  async setCredential({ username, credential }: CredentialUpdate): Promise<void> {
    const password = passwordOf(credential, "mongodbatlas");
    const call = { method: "PATCH", path: pathOf(username), body: { password } } as const;
    await this.#call({ ...call, field: "username", secret: password });
  }

  /** Coffer deletes the users itself. */
  async extend(): Promise<void> {}

  #call(call: WebCall): Promise<unknown> {
    return callServer(this.#server, call, this.#line);
  }
}

function pathOf(username: string, database = ADMIN): string {
  return `/${encodeURIComponent(database)}/${encodeURIComponent(username)}`;
}

// HTTP Digest authentication (RFC 7616), with the one algorithm that Atlas uses.
type Exchange = Pick<EgressExchange, "exchange">;

const FIRST_USE = "00000001";

/** Each request is first sent unauthenticated, to get the nonce. */
function withDigestLogin(web: Exchange, { name, key }: { name: string; key: string }): Exchange {
  return {
    async exchange(request) {
      const body = request.body && new Uint8Array(request.body);
      const first = await web.exchange({ ...request, body });
      const challenge = challengeIn(first);
      if (first.status !== 401 || !challenge) return first;
      const { realm = "", nonce = "", opaque } = challenge;
      const { pathname, search } = new URL(request.url);
      const [uri, cnonce] = [pathname + search, randomUuid()];
      const login = digest(`${name}:${realm}:${key}`);
      const response = digest(
        [login, nonce, FIRST_USE, cnonce, "auth", digest(`${request.method}:${uri}`)].join(":"),
      );
      const words = { username: name, realm, nonce, uri, response, cnonce, ...(opaque && { opaque }) };
      const quoted = Object.entries(words).map(([word, value]) => `${word}="${value}"`);
      const Authorization = `Digest ${quoted.join(", ")}, algorithm=MD5, qop=auth, nc=${FIRST_USE}`;
      return web.exchange({ ...request, headers: { ...request.headers, Authorization } });
    },
  };
}

function challengeIn({ headers }: EgressExchangeResponse): Record<string, string> | undefined {
  const written = [headers["www-authenticate"] ?? ""].flat().find((text) => /^digest /i.test(text));
  const words = written?.matchAll(/(\w+)=(?:"([^"]*)"|([^\s,]+))/g);
  return (
    words && Object.fromEntries(Array.from(words, ([, word, quoted, bare]) => [word, quoted ?? bare ?? ""]))
  );
}

function digest(text: string): string {
  return encodeHex(md5Of(utf8(text)));
}
