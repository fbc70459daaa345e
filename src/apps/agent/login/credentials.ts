// Reads the credentials of an auth method from files. The files may be deleted after they were read, so their
// content is kept in memory for the next login.

import { readFileSync, realpathSync, rmSync } from "node:fs";
import type { Logger } from "#lib/base/logger.ts";
import { Secret } from "#lib/base/secret.ts";
import { decodeText } from "#lib/base/text-file.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import { GUESSABLE_FIELDS } from "#lib/client/rejected-logins.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { AgentSetting } from "#sdk/logical/description.ts";
import type { LoginSettings } from "../settings/auto-auth.ts";
import { AGENT_METHODS } from "../settings/method-config.ts";

export type Credentials =
  | { readonly kind: "token"; readonly token: string }
  | { readonly kind: "login"; readonly path: string; readonly body: JsonObject };

export class CredentialReader {
  readonly #settings: LoginSettings;
  readonly #client: VaultClient;
  readonly #logger: Logger;
  readonly #earlier: Map<string, string>;
  /** The files of the last login, and their content. */
  readonly #lastRead = new Map<string, string>();

  /**
   * @param client without a token
   * @param earlier values that were read or unwrapped, including before a reload; the reader adds to it
   */
  constructor(settings: LoginSettings, client: VaultClient, logger: Logger, earlier: Map<string, string>) {
    this.#earlier = earlier;
    this.#settings = settings;
    this.#client = client;
    this.#logger = logger;
  }

  /** @throws Error that names the file */
  async read(): Promise<Credentials> {
    const { type, mountPath } = this.#settings;
    if (type === "token_file") return { kind: "token", token: this.#file("token_file_path").text };
    let path = `${mountPath}/login`;
    const { credentials, config } = this.#settings;
    if (credentials) {
      // Loaded only if needed.
      const { logInByCloud, withCloud } = await import("./cloud-login.ts");
      const body = await logInByCloud(credentials, config, (task) =>
        withCloud((context) => task({ ...context, logger: this.#logger })),
      );
      return { kind: "login", path, body };
    }
    const body: Record<string, string> = {};
    for (const field of AGENT_METHODS.get(type)?.fields ?? []) {
      const value = field.agent && (await this.#valueOf(field.agent));
      if (value === undefined) continue;
      if (field.isInPath) path += `/${value}`;
      else body[field.name] = value;
    }
    return { kind: "login", path, body };
  }

  /**
   * Whether another login would repeat the last one, with a method that has user lockout. All agents of a
   * role share its failure count, so no retry interval is safe for credentials that were rejected.
   */
  mayLockOut(): boolean {
    const fields = AGENT_METHODS.get(this.#settings.type)?.fields ?? [];
    if (!fields.some(({ name }) => GUESSABLE_FIELDS.includes(name))) return false;
    const files = [...this.#lastRead];
    return files.length > 0 && files.every(([path, text]) => (this.#readNow(path) || text) === text);
  }

  /** `undefined` if an optional setting is missing. */
  async #valueOf({ key, file }: AgentSetting): Promise<string | undefined> {
    const { config } = this.#settings;
    if (!file) return config.get(key);
    const { defaultPath, removeKey, removeTargetKey, wrappedAtKey } = file;
    if (!config.has(key) && defaultPath === undefined) return undefined;
    const { text, readFrom } = this.#file(key, defaultPath);
    const wrappedAt = wrappedAtKey && config.get(wrappedAtKey);
    const value = wrappedAt ? await this.#unwrapOnce(text, wrappedAt) : text;
    // Not earlier: if the server is unavailable, the next agent needs the wrapping token.
    if (readFrom !== undefined && removeKey !== undefined && config.get(removeKey) !== "false")
      this.#remove(readFrom, removeKey, removeTargetKey);
    return value;
  }

  async #unwrapOnce(text: string, wrappedAt: string): Promise<string> {
    const name = JSON.stringify([wrappedAt, text]);
    const unwrapped = this.#earlier.get(name) ?? (await this.#unwrap(text, wrappedAt));
    // A wrapping token can be unwrapped only once.
    this.#earlier.set(name, unwrapped);
    return unwrapped;
  }

  /** Checks where the secret id was wrapped: an attacker who wraps another one cannot use the same path. */
  async #unwrap(token: string, expectedPath: string): Promise<string> {
    const client = this.#client.with({ token: Secret.ofText(token) });
    const found = await client.read("sys/wrapping/lookup");
    if (found?.data?.creation_path !== expectedPath) {
      throw new Error(`the secret ID was not wrapped at ${expectedPath}: it may have been tampered with`);
    }
    const secretId = (await client.write("sys/wrapping/unwrap"))?.data?.secret_id;
    if (typeof secretId !== "string") throw new Error("the wrapping token contains no secret ID");
    return secretId;
  }

  /** @returns no `readFrom` for an earlier value */
  #file(key: string, defaultPath = ""): { text: string; readFrom?: string } {
    const { type, config } = this.#settings;
    const path = config.get(key) ?? defaultPath;
    // After a reload, a value must not stand in for another file or go to another auth method.
    const name = JSON.stringify([type, key, path]);
    const text = this.#readNow(path);
    const earlier = this.#earlier.get(name);
    this.#lastRead.set(path, text || earlier || "");
    if (text === undefined || text === "") {
      if (earlier !== undefined) return { text: earlier };
      throw new Error(`${key}: ${path} ${text === undefined ? "cannot be read" : "is empty"}`);
    }
    this.#earlier.set(name, text);
    return { text, readFrom: path };
  }

  #readNow(path: string): string | undefined {
    try {
      return decodeText(readFileSync(path))?.trim();
    } catch {
      return undefined;
    }
  }

  #remove(path: string, removeKey: string, removeTargetKey = ""): void {
    const followsLinks = this.#settings.config.get(removeTargetKey) === "true";
    try {
      rmSync(followsLinks ? realpathSync(path) : path);
    } catch (error) {
      this.#logger.warn(`could not delete ${path}; set ${removeKey} = false to keep it`, {
        reason: (error as NodeJS.ErrnoException).code,
      });
    }
  }
}
