// Hands on single records of a stopped node's state store, below everything that could notice.
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";

export class DamageState implements AsyncDisposable {
  readonly #store: LevelStore;

  private constructor(store: LevelStore) {
    this.#store = store;
  }

  static async open(dataDirectory: string): Promise<DamageState> {
    const directory = stateDirectory(dataDirectory);
    return new DamageState(await LevelStore.open({ directory, cacheBytes: 1 << 20, mustExist: true }));
  }

  /** The whole key of the engines' record whose key ends in `/<name>`. */
  async find(name: string): Promise<string> {
    const records = (await Array.fromAsync(this.#store.rawPages("logical/"))).flat();
    const found = records.find(([key]) => key.endsWith(`/${name}`));
    if (found) return found[0];
    throw new Error(`no record ${name}`);
  }

  raw(key: string): Uint8Array {
    const bytes = this.#store.getRaw(key);
    if (!bytes) throw new Error(`no record ${key}`);
    return Uint8Array.from(bytes);
  }

  async put(key: string, value: Uint8Array | undefined): Promise<void> {
    await this.#store.write([{ key, value }]);
    await this.#store.flush();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#store[Symbol.asyncDispose]();
  }
}
