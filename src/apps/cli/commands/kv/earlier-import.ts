// Finds the secrets that 0.1.0 imported from the same file under other paths, where applications read them.
import { readdir, readFile, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { objectOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { scanEnv } from "#lib/secret-files/env-file.ts";
import type { FormerPath, FoundSecret } from "#lib/secret-files/secret-file.ts";
import type { SecretPath } from "./secret-path.ts";

type Values = FoundSecret["data"];

/** "separate": the former path exists, but may hold another secret. "unknown": the token may not check. */
export type EarlierState = "none" | "only former" | "separate" | "unknown";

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

  async stateOf({ path, data }: FoundSecret, former: FormerPath): Promise<EarlierState> {
    const hasFormer = await this.#exists(former);
    if (hasFormer === undefined) return "unknown";
    if (!hasFormer) return "none";
    const hasCurrent = await this.#exists({ path, isSensitive: false });
    if (hasCurrent === undefined) return "unknown";
    if (hasCurrent) return "separate";
    return former.isOfFile ? await this.#stateByContent(former.path, data) : "only former";
  }

  /** The secret is this file's only if it would lose no key, and no other file explains it better. */
  async #stateByContent(path: string, data: Values): Promise<EarlierState> {
    const response = (await this.#read(path).catch(unlessRejected))?.data;
    if (!response) return "unknown";
    const stored = objectOf(this.#target.isVersioned ? response.data : response);
    const keys = Object.keys(stored);
    if (keys.length === 0 || !keys.every((key) => Object.hasOwn(data, key))) return "separate";
    return path === "env" && (await this.#fitsNeighbor(stored, data)) ? "separate" : "only former";
  }

  async #fitsNeighbor(stored: Values, data: Values): Promise<boolean> {
    const folder = dirname(this.#file);
    const own = similarity(stored, data);
    for (const name of await readdir(folder).catch(() => [".env"])) {
      if (!/^\.env(?:\.\w+)?$/.test(name)) continue;
      const other = similarity(stored, await envValues(join(folder, name)).catch(() => ({})));
      // `env` is the current path of `.env`, so that file wins a tie.
      if (other > own || (other === own && name === ".env")) return true;
    }
    return false;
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

/** Counts the shared keys and the shared values. */
function similarity(stored: Values, data: Values): number {
  const shared = Object.keys(stored).filter((key) => Object.hasOwn(data, key));
  return shared.length + shared.filter((key) => stored[key] === data[key]).length;
}

/** Reading a named pipe could block. */
async function envValues(file: string): Promise<Values> {
  return (await stat(file)).isFile() ? scanEnv(await readFile(file, "utf8")).values : {};
}

function unlessRejected(error: unknown): undefined {
  if (!(error instanceof ApiError) || ![400, 403].includes(error.status)) throw error;
}
