// A database served by an external plugin, which defines its settings and names new accounts.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { DatabaseCall } from "#sdk/logical/database-programs.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import {
  type ConnectionDetails,
  type CredentialValues,
  type DatabasePlugin,
  type Line,
  LoginRejected,
  type Session,
} from "../plugin.ts";

/** Types of the protocol. */
const PASSWORD = 0;
const PUBLIC_KEY = 1;
const SUBJECT = 2;

/** Settings of the engine, which are not passed to the plugin. */
const OWN: ReadonlySet<string> = new Set(["plugin_version", "max_open_connections"]);

export function programPlugin(name: string): DatabasePlugin<ConnectionDetails> {
  return {
    names: [name],
    credentialTypes: ["password", "rsa_private_key", "client_certificate"],
    needsStatements: false,
    supportsExpiration: true,
    namesAccounts: true,
    defaultName: "",
    settingsOf: (details) => details,
    // Only the plugin can interpret an address.
    serversOf: (details) =>
      Object.entries(details)
        .filter(([name]) => /url|uri|host|server|address|endpoint/i.test(name))
        .map(([, value]) => encodeURIComponent(String(value))),
    async connect(details, password, line) {
      const session = new ProgramSession(name, { details, password, line });
      await session.open();
      return session;
    },
  };
}

interface Login {
  readonly details: ConnectionDetails;
  readonly password: string;
  readonly line: Line;
}

class ProgramSession implements Session {
  readonly #name: string;
  readonly #login: Login;

  constructor(name: string, login: Login) {
    this.#name = name;
    this.#login = login;
  }

  /** @throws LoginRejected, so that another password is tried */
  async open(): Promise<void> {
    try {
      await this.#call("open", {}, this.#login.line.remainingMs());
    } catch (error) {
      throw error instanceof RejectedCallError ? new LoginRejected(error.message, { cause: error }) : error;
    }
  }

  async verify(remainingMs: number): Promise<void> {
    await this.#call("verify", {}, remainingMs);
  }

  async createNamed(
    {
      displayName,
      role,
      credential,
      statements,
      rollbackStatements,
      untilWallMs,
    }: Parameters<NonNullable<Session["createNamed"]>>[0],
    remainingMs: number,
  ): Promise<string> {
    const message = {
      usernameConfig: { displayName, roleName: role },
      ...newCredential(credential),
      expiration: timestamp(untilWallMs),
      statements: { Commands: statements },
      rollbackStatements: { Commands: rollbackStatements },
    };
    return String((await this.#call("create", message, remainingMs)).username ?? "");
  }

  create(): Promise<void> {
    return Promise.reject(new TypeError("a plugin names its accounts itself"));
  }

  /** Plugins cannot report this. */
  exists(): Promise<"unknown"> {
    return Promise.resolve("unknown");
  }

  async drop(username: string, statements: readonly string[], remainingMs: number): Promise<void> {
    await this.#call("drop", { username, statements: { Commands: statements } }, remainingMs);
  }

  async setCredential(
    { username, credential, statements }: Parameters<Session["setCredential"]>[0],
    remainingMs: number,
  ) {
    const commands = { statements: { Commands: statements } };
    const change: JsonObject =
      "public_key" in credential
        ? {
            publicKey: { newPublicKey: bytes(credential.public_key), ...commands },
            credentialType: PUBLIC_KEY,
          }
        : { password: { newPassword: textOf(credential), ...commands }, credentialType: PASSWORD };
    try {
      await this.#call("update", { username, ...change }, remainingMs);
    } catch (error) {
      // A plugin's error is only text, which cannot prove that the password is unchanged.
      throw error instanceof RejectedCallError ? new RejectedCallError("half done", error.message) : error;
    }
  }

  async extend({ username, statements, untilWallMs }: Parameters<Session["extend"]>[0], remainingMs: number) {
    const expiration = { newExpiration: timestamp(untilWallMs), statements: { Commands: statements } };
    await this.#call("update", { username, expiration }, remainingMs);
  }

  #call(method: DatabaseCall["method"], message: JsonObject, timeoutMs: number): Promise<JsonObject> {
    const { details, password, line } = this.#login;
    if (!line.programs) throw new EgressError("busy", "plugins are disabled on this node");
    const settings = Object.entries(details).filter(([name]) => !OWN.has(name));
    const config = { ...Object.fromEntries(settings), ...(password !== "" && { password }) };
    const version = String(details.plugin_version ?? "");
    return line.programs.call({ plugin: this.#name, version, config, method, message, timeoutMs });
  }
}

function newCredential(credential: CredentialValues): JsonObject {
  if ("public_key" in credential)
    return { publicKey: bytes(credential.public_key), credentialType: PUBLIC_KEY };
  if ("subject" in credential) return { subject: credential.subject, credentialType: SUBJECT };
  return { password: credential.password, credentialType: PASSWORD };
}

function textOf(credential: CredentialValues): string {
  return "password" in credential ? credential.password : "";
}

function bytes(text: string): JsonObject {
  return new TextEncoder().encode(text) as unknown as JsonObject;
}

function timestamp(ms: number): JsonObject {
  return { seconds: Math.floor(ms / 1000), nanos: (ms % 1000) * 1e6 };
}
