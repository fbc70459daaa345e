import type { RecordKind } from "#sdk/logical/record.ts";
import type { StateCache } from "../state/state-cache.ts";

interface SettingOptions {
  cache: StateCache;
  barrier: { readonly isSealed: boolean };
}

/** A sealed node keeps using the last value, since its web UI must still work to unseal it. */
export class CurrentSetting<T> {
  readonly #options: SettingOptions;
  readonly #record: RecordKind<T>;
  readonly #key: string;
  #value: T | undefined;

  constructor(options: SettingOptions, record: RecordKind<T>, key: string) {
    this.#options = options;
    this.#record = record;
    this.#key = key;
  }

  get value(): T | undefined {
    const { cache, barrier } = this.#options;
    cache.refresh();
    if (!barrier.isSealed) this.#value = cache.read(this.#record, this.#key).value;
    return this.#value;
  }
}
