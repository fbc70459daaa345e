// Snowflake, by its SQL API (https://docs.snowflake.com/en/developer-guide/sql-api/). The API does not accept
// passwords, so Coffer logs in with a key.
import { encodeBase64 } from "#lib/base/bytes.ts";
import { cleanPem } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";
import type { ApiServer } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { StatementValues } from "../../statements/fill-statement.ts";
import { SNOWFLAKE } from "../../statements/sql-syntaxes.ts";
import {
  type AccountOrigin,
  type CredentialValues,
  type DatabasePlugin,
  decodedPart,
  type Extension,
  type Line,
  type NewAccount,
  textIn,
} from "../plugin.ts";
import { oneByOne, StatementSession } from "../statement-session.ts";
import { callServer } from "../web-server.ts";

const FORM =
  /^(?:https:\/\/)?(?:[^@/]*@)?(?<host>[\w.-]+\.snowflakecomputing\.(?:com|cn))(?:\/(?<database>[^/?]*))?(?:\/(?<schema>[^/?]*))?\/?(?:\?(?<options>.*))?$/i;

export const snowflakePlugin: DatabasePlugin<SnowflakeSettings> = {
  names: ["snowflake-database-plugin"],
  credentialTypes: ["password", "rsa_private_key"],
  hasOwnKey: true,
  needsStatements: true,
  supportsExpiration: true,
  defaultName:
    '{{ printf "v_%s_%s_%s_%s" (.DisplayName | truncate 32) (.RoleName | truncate 32) (random 20) (unix_time) | truncate 255 | replace "-" "_" }}',
  settingsOf(details) {
    const url = textIn(details, "connection_url");
    if (url === "") throwInvalid("connection_url cannot be empty");
    const { host, database = "", schema = "", options } = FORM.exec(url)?.groups ?? {};
    if (!host)
      throwInvalid("connection_url: expected account.snowflakecomputing.com/database?warehouse=name");
    const username = textIn(details, "username");
    if (username === "") throwInvalid("username is missing: it must be the user with the public key");
    const keyPem = textIn(details, "private_key");
    if (keyPem === "") {
      throwInvalid(
        "private_key is missing: Snowflake's API requires the key for the user's RSA_PUBLIC_KEY instead of a password",
      );
    }
    const more = new URLSearchParams(options);
    return {
      host: host.toLowerCase(),
      username,
      keyPem,
      place: {
        database: decodedPart(database),
        schema: decodedPart(schema),
        warehouse: more.get("warehouse") ?? "",
        role: more.get("role") ?? "",
      },
    };
  },
  // The key signs requests and is never sent.
  serversOf: () => [],
  async connect(settings, _password, line) {
    return SnowflakeSession.open(settings, line);
  },
};

interface SnowflakeSettings {
  readonly host: string;
  readonly username: string;
  readonly keyPem: string;
  /** Context of statements; "": the user's default. */
  readonly place: Readonly<Record<"database" | "schema" | "warehouse" | "role", string>>;
}

const USUAL = {
  syntax: SNOWFLAKE,
  lock: ["ALTER USER {{name}} SET DISABLED = TRUE"],
  drop: ["DROP USER IF EXISTS {{name}}"],
  setPassword: ["ALTER USER {{name}} SET PASSWORD = '{{password}}'"],
  setKey: ["ALTER USER {{name}} SET RSA_PUBLIC_KEY = '{{public_key}}'"],
  extend: ["ALTER USER {{name}} SET DAYS_TO_EXPIRY = {{expiration}}"],
} as const;
const DAY_MS = 86_400_000;
/** "Object 'X' already exists." */
const EXISTS = /already exists/;

const QUOTED_NAME = /"\{\{(?:user)?name\}\}"/;
const DROPS_USER = /(?:^|;)\s*DROP\s+USER\s+(?:IF\s+EXISTS\s+)?"?\{\{(?:user)?name\}\}"?\s*(?:;|$)/i;

function quotesName(statements: readonly string[]): boolean {
  return statements.some((statement) => QUOTED_NAME.test(statement));
}

function withName(usual: readonly string[], isQuoted: boolean): readonly string[] {
  return isQuoted ? usual.map((statement) => statement.replace("{{name}}", '"{{name}}"')) : usual;
}

interface ServerResponse {
  readonly data?: readonly (readonly (string | null)[])[];
}

class SnowflakeSession extends StatementSession {
  readonly #server: ApiServer;
  readonly #settings: SnowflakeSettings;
  readonly #line: Line;

  private constructor(server: ApiServer, settings: SnowflakeSettings, line: Line) {
    super(USUAL);
    this.#server = server;
    this.#settings = settings;
    this.#line = line;
  }

  static async open(settings: SnowflakeSettings, line: Line): Promise<SnowflakeSession> {
    const token = await keyLogin(settings, line.clock.wallMs());
    const headers = {
      Authorization: `Bearer ${token}`,
      "X-Snowflake-Authorization-Token-Type": "KEYPAIR_JWT",
    };
    const server = { product: "Snowflake", url: `https://${settings.host}/api/v2`, headers };
    return new SnowflakeSession(server, settings, line);
  }

  async verify(): Promise<void> {
    await this.#execute("username, private_key", "SELECT 1");
  }

  override async create(account: NewAccount): Promise<void> {
    const { statements, rollbackStatements: own } = account;
    const rollbackStatements = own.length > 0 ? own : withName(USUAL.drop, quotesName(statements));
    try {
      await super.create({ ...account, rollbackStatements });
    } catch (error) {
      const isTaken =
        error instanceof RejectedCallError && error.rejection === "refused" && EXISTS.test(error.message);
      throw isTaken ? new RejectedCallError("taken", error.message, { cause: error }) : error;
    }
  }

  async exists(username: string): Promise<boolean> {
    return (await this.#spellingsOf(username)).length > 0;
  }

  override async lock(username: string, origin?: AccountOrigin): Promise<boolean> {
    const statements = withName(USUAL.lock, await this.#isQuoted(username, origin));
    await this.run("revocation_statements", statements, this.valuesOf(username));
    return true;
  }

  /** `IF EXISTS` also succeeds if it names the user in the wrong case. */
  override async drop(
    username: string,
    own: readonly string[],
    _timeMs?: number,
    origin?: AccountOrigin,
  ): Promise<undefined> {
    const isQuoted = await this.#isQuoted(username, origin);
    const statements = own.length > 0 ? own : withName(USUAL.drop, isQuoted);
    await super.drop(username, statements);
    if (!statements.some((statement) => DROPS_USER.test(statement))) return;
    const stored = isQuoted ? username : username.toUpperCase();
    if (!(await this.#spellingsOf(username)).includes(stored)) return;
    throw new RejectedCallError(
      "refused",
      `revocation_statements: the user "${stored}" still exists: quote {{name}} as the creation_statements do`,
    );
  }

  override async extend(extension: Extension): Promise<void> {
    const { username, statements: own } = extension;
    const statements = own.length > 0 ? own : withName(USUAL.extend, await this.#isQuoted(username));
    await super.extend({ ...extension, statements });
  }

  /** The role may have changed since the user was created, so it decides only if the list does not. */
  async #isQuoted(username: string, origin?: AccountOrigin): Promise<boolean> {
    const [only, other] = await this.#spellingsOf(username);
    return only === undefined || other !== undefined ? quotesName(origin?.creation ?? []) : only === username;
  }

  /** A quoted name keeps its case, and others are stored in uppercase. `LIKE` also matches other names. */
  async #spellingsOf(username: string): Promise<string[]> {
    const pattern = username.replace(/['\\]/g, (sign) => sign + sign);
    const { data = [] } = await this.#execute("username", `SHOW USERS LIKE '${pattern}'`);
    const spellings = [...new Set([username, username.toUpperCase()])];
    return spellings.filter((spelling) => data.some(([name]) => name === spelling));
  }

  /** Snowflake counts in days, at least one. */
  protected override expirationOf(untilWallMs: number): string {
    return String(Math.max(1, Math.floor((untilWallMs - this.#line.clock.wallMs()) / DAY_MS)));
  }

  protected override valuesOf(username: string, credential?: CredentialValues): StatementValues {
    if (!credential || !("public_key" in credential)) return super.valuesOf(username, credential);
    const key = credential.public_key.replaceAll(/-----[A-Z ]+-----|\s/g, "");
    return super.valuesOf(username, { public_key: key });
  }

  protected execute(field: string, statements: readonly string[], secret: string): Promise<void> {
    return oneByOne(statements, (statement) => this.#execute(field, statement, secret));
  }

  async #execute(field: string, statement: string, secret = ""): Promise<ServerResponse> {
    const place = Object.entries(this.#settings.place).filter(([, value]) => value !== "");
    const timeout = Math.max(1, Math.floor(this.#line.remainingMs() / 1000));
    const body = { statement, timeout, ...Object.fromEntries(place) };
    const call = { method: "POST", path: "/statements", body, field, secret } as const;
    const response = (await callServer(this.#server, call, this.#line)) as ServerResponse | undefined;
    if (response?.data) return response;
    throw new EgressError("timed out", "Snowflake is still executing the statement");
  }
}

// A token that is signed with the user's key
// (https://docs.snowflake.com/en/developer-guide/sql-api/authenticating#using-key-pair-authentication).
const LIFETIME_SECONDS = 600;

interface User {
  readonly host: string;
  readonly username: string;
  readonly keyPem: string;
}

async function keyLogin({ host, username, keyPem }: User, nowMs: number): Promise<string> {
  const { importPKCS8, SignJWT } = await import("jose");
  // The account name excludes the region and private link suffix.
  const [account = ""] = host.split(".");
  const subject = `${account}.${username}`.toUpperCase();
  try {
    const publicKey = AsymmetricKey.ofSecretPem(keyPem).toBytes().publicKey;
    const fingerprint = `SHA256:${encodeBase64(digestOf("sha2-256", publicKey))}`;
    const now = Math.floor(nowMs / 1000);
    return await new SignJWT({})
      .setProtectedHeader({ alg: "RS256", typ: "JWT" })
      .setIssuer(`${subject}.${fingerprint}`)
      .setSubject(subject)
      .setIssuedAt(now)
      .setExpirationTime(now + LIFETIME_SECONDS)
      .sign(await importPKCS8(cleanPem(keyPem), "RS256"));
  } catch {
    return throwInvalid("private_key: expected the PEM of an RSA key in PKCS #8, without a passphrase");
  }
}
