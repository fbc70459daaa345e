// Finds the secrets that 0.1.0 imported from the same file under other paths, where applications read them.
import { readFile, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { scanEnv } from "#lib/secret-files/env-file.ts";
import type { FormerPath } from "#lib/secret-files/secret-file.ts";
import type { SecretPath } from "./secret-path.ts";

/** Which of a secret's two paths exist. "unknown": the token may not check. */
export type EarlierState = "none" | "only former" | "both" | "unknown";

export class EarlierImport {
  readonly #client: VaultClient;
  readonly #target: SecretPath;
  readonly #file: string;
  readonly #folders = new Map<string, ReadonlySet<string> | undefined>();

  constructor(client: VaultClient, target: SecretPath, file: string) {
    this.#client = client;
    this.#target = target;
    this.#file = file;
  }

  async stateOf(path: string, former: FormerPath): Promise<EarlierState> {
    const hasFormer = await this.#exists(former);
    if (hasFormer === undefined) return "unknown";
    if (!hasFormer || (former.path === "env" && (await this.#holdsPlainEnv()))) return "none";
    const hasCurrent = await this.#exists({ path, isSensitive: false });
    if (hasCurrent === undefined) return "unknown";
    return hasCurrent ? "both" : "only former";
  }

  /** `env` is also the current path of a `.env` file, which `.env.production` next to it must not replace. */
  async #holdsPlainEnv(): Promise<boolean> {
    const neighbor = join(dirname(this.#file), ".env");
    if (!(await stat(neighbor).catch(() => undefined))?.isFile()) return false;
    const text = await readFile(neighbor, "utf8").catch(() => "");
    const data = (await this.#read("env").catch(unlessRejected))?.data;
    const stored = this.#target.isVersioned ? data?.data : data;
    return isDeepStrictEqual({ ...(stored as object) }, scanEnv(text).values);
  }

  /** Lists folders, because the audit log shows the path of a read. */
  async #exists({ path, isSensitive }: FormerPath): Promise<boolean | undefined> {
    let folder = "";
    for (const name of path.split(/(?<=\/)/)) {
      const names = await this.#namesIn(folder);
      if (!names) return isSensitive ? undefined : await this.#read(path).then(Boolean, unlessRejected);
      if (!names.has(name)) return false;
      folder += name;
    }
    return true;
  }

  async #namesIn(folder: string): Promise<ReadonlySet<string> | undefined> {
    if (!this.#folders.has(folder)) {
      const listed = this.#client.list(`${this.#target.apiPath("metadata")}/${folder}`);
      this.#folders.set(
        folder,
        await listed.then((found) => new Set(textsOf(found?.data?.keys)), unlessRejected),
      );
    }
    return this.#folders.get(folder);
  }

  #read(path: string): ReturnType<VaultClient["read"]> {
    return this.#client.read(`${this.#target.apiPath("data")}/${path}`);
  }
}

function unlessRejected(error: unknown): undefined {
  if (!(error instanceof ApiError) || ![400, 403].includes(error.status)) throw error;
}
