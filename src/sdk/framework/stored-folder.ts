// Records of one kind below a folder of a mount's storage, each by its name.
import type { RecordKind } from "#sdk/logical/record.ts";
import type { ListOptions, ReadView, View } from "#sdk/logical/view.ts";

export class StoredFolder<T> {
  /** With its slash. */
  readonly folder: string;
  readonly #record: RecordKind<T>;

  constructor(folder: string, record: RecordKind<T>) {
    this.folder = folder;
    this.#record = record;
  }

  find(view: ReadView, name: string): T | undefined {
    return view.read(this.#record, this.folder + name);
  }

  has(view: ReadView, name: string): boolean {
    return view.has(this.folder + name);
  }

  list(view: ReadView, options?: ListOptions): Promise<string[]> {
    return view.list(this.folder, options);
  }

  write(view: View, name: string, value: T): void {
    view.write(this.#record, this.folder + name, value);
  }

  delete(view: View, name: string): void {
    view.delete(this.folder + name);
  }
}
