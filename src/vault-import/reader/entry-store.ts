// A store with the encrypted entries of a Vault.
export interface EntryStore {
  getRaw(key: string): Uint8Array | undefined;
  /** In the order of the keys' bytes. */
  rawPages(prefix: string): AsyncIterable<readonly (readonly [key: string, value: Uint8Array])[]>;
}

/** The entries below `folder`, by the rest of their keys. */
export function entriesBelow(store: EntryStore, folder: string): EntryStore {
  return {
    getRaw: (key) => store.getRaw(folder + key),
    async *rawPages(prefix) {
      for await (const page of store.rawPages(folder + prefix))
        yield page.map(([key, value]) => [key.slice(folder.length), value] as const);
    },
  };
}
