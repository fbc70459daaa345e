// Records of one kind below a folder of a mount's storage, each by its name.
import type { RecordKind } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

export class StoredFolder<T> {
  /** With a trailing slash. */
  readonly folder: string;
  readonly #record: RecordKind<T>;

  constructor(folder: string, record: RecordKind<T>) {
    this.folder = folder;
    this.#record = record;
  }

  find(view: Pick<ReadStorageView, "read">, name: string): T | undefined {
    return view.read(this.#record, this.folder + name);
  }

  has(view: ReadStorageView, name: string): boolean {
    return view.has(this.folder + name);
  }

  list(view: ReadStorageView, options?: ListOptions): Promise<string[]> {
    return view.list(this.folder, options);
  }

  write(view: StorageView, name: string, value: T): void {
    view.write(this.#record, this.folder + name, value);
  }

  touch(view: StorageView, name: string): void {
    view.touch(this.folder + name);
  }

  delete(view: StorageView, name: string): void {
    view.delete(this.folder + name);
  }
}
