// Finds secrets at the paths that 0.1.0 gave imports, where applications may still read them.
import { textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { FormerPath } from "#lib/secret-files/secret-file.ts";
import type { SecretPath } from "./secret-path.ts";

export class EarlierImport {
  readonly #client: VaultClient;
  readonly #target: SecretPath;
  readonly #folders = new Map<string, ReadonlySet<string> | undefined>();

  constructor(client: VaultClient, target: SecretPath) {
    this.#client = client;
    this.#target = target;
  }

  /**
   * Lists folders, because the audit log shows the path of a read.
   * @returns `undefined` if the token may not check
   */
  async exists({ path, isSensitive }: FormerPath): Promise<boolean | undefined> {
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
