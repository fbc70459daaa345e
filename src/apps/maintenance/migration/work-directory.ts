// Keeps a migration's progress, still encrypted, so that a rerun does not read or write a large state twice.
import {
  appendFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { StorageOptions } from "#config/storage.ts";
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";

/** In the destination: identifies the migration that wrote the parts stored there. */
const OWNER_KEY = "cluster/migration";
const STATE_PARTS = "state/";

export class WorkDirectory {
  readonly #path: string;

  private constructor(path: string) {
    this.#path = path;
  }

  /** @throws Error if the directory belongs to another user */
  static open(source: StorageOptions, destination: StorageOptions, parent = tmpdir()): WorkDirectory {
    const name = encodeHex(digestOf("sha2-256", utf8(`${nameOf(source)} ${nameOf(destination)}`))).slice(
      0,
      16,
    );
    const path = join(parent, `coffer-migrate-${name}`);
    mkdirSync(join(path, "parts"), { recursive: true, mode: 0o700 });
    const found = lstatSync(path);
    if (!found.isDirectory() || found.uid !== process.getuid?.())
      throw new Error(`${path} belongs to another user: remove it, or set TMPDIR`);
    return new WorkDirectory(path);
  }

  get stateDirectory(): string {
    return join(this.#path, "state");
  }

  /** The source's mark when the copy was completed; `undefined`: it is incomplete. */
  get copied(): string | undefined {
    return this.#read("copied");
  }

  /** Whether a rerun could reuse its contents. */
  get isUseful(): boolean {
    return this.copied !== undefined || readdirSync(join(this.#path, "parts")).length > 0;
  }

  dropCopy(): void {
    for (const name of ["copied", "written", "state"])
      rmSync(join(this.#path, name), { recursive: true, force: true });
  }

  copyIsWhole(source: string): void {
    this.#write("copied", utf8(source));
  }

  /** Serves parts that were already read from the cache. */
  reading(store: SharedStore): Pick<SharedStore, "get"> {
    return {
      get: async (key) => {
        if (!key.startsWith(STATE_PARTS)) return store.get(key);
        const name = join("parts", key.slice(STATE_PARTS.length));
        if (existsSync(join(this.#path, name))) return readFileSync(join(this.#path, name));
        const value = await store.get(key);
        if (value !== undefined) this.#write(name, value);
        return value;
      },
    };
  }

  dropParts(): void {
    rmSync(join(this.#path, "parts"), { recursive: true, force: true });
    mkdirSync(join(this.#path, "parts"), { mode: 0o700 });
  }

  /** Written parts of the copy are not written again, unless others emptied or wrote to the destination. */
  async writing(
    store: SharedStore,
  ): Promise<Pick<SharedStore, "maxValueBytes" | "put" | "create" | "replace">> {
    const owner = this.#read("owner") ?? randomUuid();
    this.#write("owner", utf8(owner));
    const found = await store.get(OWNER_KEY);
    const isOurs = found !== undefined && new TextDecoder().decode(found) === owner;
    if (!isOurs) {
      rmSync(join(this.#path, "written"), { force: true });
      await store.put(OWNER_KEY, utf8(owner));
    }
    const written = new Set(this.#read("written")?.split("\n"));
    return {
      maxValueBytes: store.maxValueBytes,
      put: async (key, value) => {
        if (written.has(key)) return;
        await store.put(key, value);
        appendFileSync(join(this.#path, "written"), `${key}\n`, { mode: 0o600 });
      },
      create: (key, value) => store.create(key, value),
      replace: (key, before, value) => store.replace(key, before, value),
    };
  }

  remove(): void {
    rmSync(this.#path, { recursive: true, force: true });
  }

  #read(name: string): string | undefined {
    const path = join(this.#path, name);
    return existsSync(path) ? readFileSync(path, "utf8") : undefined;
  }

  #write(name: string, bytes: Uint8Array): void {
    const path = join(this.#path, name);
    writeFileSync(`${path}.new`, bytes, { mode: 0o600, flush: true });
    renameSync(`${path}.new`, path);
  }
}

/** Omits secrets, since the directory name is derived from it. */
function nameOf({ type, path = "", sharedStore }: StorageOptions): string {
  const plain = Object.entries(sharedStore ?? {}).filter(([, value]) => !(value instanceof Secret));
  return JSON.stringify([type, path, plain]);
}
