// Finds the secrets that 0.1.0 imported from the same file under other paths, where applications read them.
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { objectOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { scanEnv } from "#lib/secret-files/env-file.ts";
import type { FormerPath, FoundSecret } from "#lib/secret-files/secret-file.ts";
import type { SecretPath } from "./secret-path.ts";

type Values = FoundSecret["data"];

/** "separate": the former path holds another secret. "unknown": the token may not check. */
export type EarlierState = "none" | "former" | "separate" | "unknown" | { readonly doubt: string };

/** The files that 0.1.0 imported as `env`, except templates. */
const ENV_FILE = /^\.env(?:\.(?!(?:example|sample|template|dist)$)\w+)?$/;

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

  /** @param isClaimed the user has declared that the former path belongs to this file */
  async stateOf({ path, data }: FoundSecret, former: FormerPath, isClaimed = false): Promise<EarlierState> {
    const hasFormer = await this.#exists(former);
    if (hasFormer === undefined) return "unknown";
    if (!hasFormer) return "none";
    if (isClaimed) return "former";
    const hasCurrent = await this.#exists({ path, isSensitive: false });
    if (hasCurrent === undefined) return "unknown";
    if (hasCurrent) return "separate";
    return former.isOfFile ? await this.#stateByContent(former.path, data) : "former";
  }

  /** Nothing records a secret's source, so it is updated only if it has the same keys and loses no value. */
  async #stateByContent(path: string, data: Values): Promise<EarlierState> {
    const response = (await this.#read(path).catch(unlessRejected))?.data;
    if (!response) return "unknown";
    const stored = objectOf(this.#target.isVersioned ? response.data : response);
    const keys = Object.keys(stored);
    if (keys.length === 0 || !keys.every((key) => Object.hasOwn(data, key))) return "separate";
    const rivals = path === "env" ? await this.#neighborsWith(keys) : [];
    if (rivals.some(({ values }) => keys.every((key) => values[key] === stored[key]))) return "separate";
    if (rivals[0]) return { doubt: `${rivals[0].name} has its keys too` };
    if (keys.length < Object.keys(data).length) return { doubt: "it lacks some keys of the file" };
    return this.#target.isVersioned || keys.every((key) => isDeepStrictEqual(stored[key], data[key]))
      ? "former"
      : { doubt: "KV version 1 would not keep its values" };
  }

  async #neighborsWith(keys: readonly string[]): Promise<{ name: string; values: Values }[]> {
    const folder = dirname(this.#file);
    const found = [];
    for (const name of await readdir(folder).catch(() => [".env"])) {
      if (!ENV_FILE.test(name) || name === basename(this.#file)) continue;
      const values = await envValues(join(folder, name)).catch(() => ({}));
      if (keys.every((key) => Object.hasOwn(values, key))) found.push({ name, values });
    }
    return found;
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

/** Reading a named pipe could block. */
async function envValues(file: string): Promise<Values> {
  return (await stat(file)).isFile() ? scanEnv(await readFile(file, "utf8")).values : {};
}

function unlessRejected(error: unknown): undefined {
  if (!(error instanceof ApiError) || ![400, 403].includes(error.status)) throw error;
}
