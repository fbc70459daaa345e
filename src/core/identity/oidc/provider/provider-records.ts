// Stored records of the OIDC provider: applications (clients), who may log in to them (assignments), and the
// claims that they may read (scopes).
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { jsonRecord, type RecordKind } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

/** An application to which users log in. */
export interface Client {
  readonly clientId: string;
  /** "": a public client, such as a mobile app, which could not keep a secret. */
  readonly secret: string;
  /** Name of the key that signs its identity tokens. */
  readonly key: string;
  /** Where users may be redirected after login. */
  readonly redirectUris: readonly string[];
  /** Names of assignments. Users in any of them may log in. */
  readonly assignments: readonly string[];
  readonly idTokenSeconds: number;
  readonly accessTokenSeconds: number;
}

/** Users who may log in to an application. */
export interface Assignment {
  readonly entityIds: readonly string[];
  readonly groupIds: readonly string[];
}

/** Claims that an application may request. */
export interface Scope {
  readonly description: string;
  readonly template: string;
}

export interface Provider {
  /** `https://host:port`; "": the node's api_addr. */
  readonly issuer: string;
  /** `*`: all clients. */
  readonly allowedClientIds: readonly string[];
  readonly scopes: readonly string[];
}

/** Named records of one kind in the storage of `identity/`. */
export class NamedRecords<T> {
  readonly folder: string;
  readonly #record: RecordKind<T>;
  /** Built-in records, which are not stored. */
  readonly #defaults: Readonly<Record<string, T>>;

  constructor(folder: string, record: RecordKind<T>, defaults: Readonly<Record<string, T>> = {}) {
    this.folder = folder;
    this.#record = record;
    this.#defaults = defaults;
  }

  read(storage: ReadStorageView, name: string): T | undefined {
    const builtIn = Object.hasOwn(this.#defaults, name) ? this.#defaults[name] : undefined;
    return storage.read(this.#record, this.folder + name) ?? builtIn;
  }

  has(storage: ReadStorageView, name: string): boolean {
    return Object.hasOwn(this.#defaults, name) || storage.has(this.folder + name);
  }

  write(storage: StorageView, name: string, value: T): void {
    storage.write(this.#record, this.folder + name, value);
  }

  touch(storage: StorageView, names: readonly string[]): void {
    for (const name of names) storage.touch(this.folder + name);
  }

  delete(storage: StorageView, name: string): void {
    storage.delete(this.folder + name);
  }

  async names(storage: ReadStorageView): Promise<string[]> {
    const stored = await storage.list(this.folder);
    return [...new Set([...stored, ...Object.keys(this.#defaults)])].sort();
  }

  /** One at a time, because each record can be as large as a log entry. */
  async *all(storage: ReadStorageView): AsyncIterable<[name: string, value: T]> {
    const pause = timeSlices();
    for (const name of await this.names(storage)) {
      await pause();
      const value = this.read(storage, name);
      if (value !== undefined) yield [name, value];
    }
  }

  /** Names of the records for which `uses` is true. */
  async namesWhere(storage: ReadStorageView, uses: (value: T) => boolean): Promise<string[]> {
    const names: string[] = [];
    for await (const [name, value] of this.all(storage)) if (uses(value)) names.push(name);
    return names;
  }
}

export const ALLOW_ALL = "allow_all";
export const DEFAULT_PROVIDER = "default";
const EVERYBODY: Assignment = { entityIds: ["*"], groupIds: ["*"] };

export const clients = new NamedRecords<Client>("oidc/client/", jsonRecord("identity-oidc-client", 1));
export const assignments = new NamedRecords<Assignment>(
  "oidc/assignment/",
  jsonRecord("identity-oidc-assignment", 1),
  { [ALLOW_ALL]: EVERYBODY },
);
export const scopes = new NamedRecords<Scope>("oidc/scope/", jsonRecord("identity-oidc-scope", 1));
export const providers = new NamedRecords<Provider>(
  "oidc/provider/",
  jsonRecord("identity-oidc-provider", 1),
  { [DEFAULT_PROVIDER]: { issuer: "", allowedClientIds: ["*"], scopes: [] } },
);

const nameRecord = jsonRecord<{ name: string }>("identity-oidc-client-id", 1);
const CLIENT_IDS = "oidc/client-id/";

/** Applications identify themselves by client id. */
export function clientById(storage: ReadStorageView, clientId: string): Client | undefined {
  const found = storage.read(nameRecord, CLIENT_IDS + clientId);
  return found && clients.read(storage, found.name);
}

export function saveClient(storage: StorageView, name: string, client: Client): void {
  clients.write(storage, name, client);
  storage.write(nameRecord, CLIENT_IDS + client.clientId, { name });
}

export function deleteClient(storage: StorageView, name: string): void {
  const client = clients.read(storage, name);
  if (!client) return;
  storage.delete(CLIENT_IDS + client.clientId);
  clients.delete(storage, name);
}

export function allowsClient({ allowedClientIds }: Pick<Provider, "allowedClientIds">, id: string): boolean {
  return allowedClientIds.includes("*") || allowedClientIds.includes(id);
}

/** Deduplicates and sorts names, as Vault does. */
export function distinct(names: readonly string[] | undefined): string[] | undefined {
  return names && [...new Set(names)].sort();
}

/** @param record such as `key "a"` @param users names of what needs it @throws VaultError if there are any */
export function requireUnreferenced(record: string, kind: string, users: readonly string[]): void {
  if (users.length === 0) return;
  throwInvalid(
    `unable to delete ${record} because it is currently referenced by these ${kind}: ${users.join(", ")}`,
  );
}
