// A namespace's definition across clusters: who may inherit it, and what it inherits.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

/** Unique regardless of case, per application and among public names: Apollo clients send any case. */
export interface NamespaceName {
  readonly application: string;
  readonly name: string;
}

export interface Definition extends NamespaceName {
  /** Part of the storage keys of its content. A later namespace of the same name has another id. */
  readonly id: string;
  readonly isPublic: boolean;
  readonly inherits?: NamespaceName;
  /** A cluster overrides single items of `default`. Otherwise it replaces all, as in Apollo. */
  readonly mergesClusters: boolean;
  readonly description: string;
  readonly createdMs: number;
  readonly updatedMs: number;
  /** Number of the last change visible to readers. */
  readonly notification: number;
}

/** Maximum inheritance depth. */
export const MAX_LEVELS = 8;

const definitionRecord = jsonRecord<Definition>("config-namespace", 1);
const nameRecord = jsonRecord<NamespaceName>("config-namespace-name", 1);

const keyOf = ({ application, name }: NamespaceName) => `namespace/${application}/${name}`;
const spellingKey = ({ application, name }: NamespaceName) => `spelling/${application}/${name.toLowerCase()}`;
const publicKey = (name: string) => `public/${name.toLowerCase()}`;
const childPrefix = ({ application, name }: NamespaceName) => `heir/${application}/${name}/`;

export function findDefinition(cachedStorage: ReadStorageView, name: NamespaceName): Definition | undefined {
  return cachedStorage.read(definitionRecord, keyOf(name));
}

export function requireDefinition(cachedStorage: ReadStorageView, name: NamespaceName): Definition {
  const found = findDefinition(cachedStorage, name);
  if (found) return found;
  const path = `namespaces/${name.application}/${name.name}`;
  throw new VaultError("not_found", `there is no such namespace: write ${path} first`);
}

/** Case-insensitive. */
export function findPublic(cachedStorage: ReadStorageView, name: string): Definition | undefined {
  const found = cachedStorage.read(nameRecord, publicKey(name));
  return found && findDefinition(cachedStorage, found);
}

/** The stored spelling of a name given in any case. */
export function findSpelling(cachedStorage: ReadStorageView, name: NamespaceName): string | undefined {
  return cachedStorage.read(nameRecord, spellingKey(name))?.name;
}

/** The application's own namespace, or else the public one of that name. */
export function findNamed(cachedStorage: ReadStorageView, name: NamespaceName): Definition | undefined {
  return findDefinition(cachedStorage, name) ?? findPublic(cachedStorage, name.name);
}

/** The namespace, then its ancestors. Empty if neither it nor a public one of that name exists. */
export function lineageOf(cachedStorage: ReadStorageView, name: NamespaceName): readonly Definition[] {
  const lineage: Definition[] = [];
  let next = findNamed(cachedStorage, name);
  while (next && lineage.length < MAX_LEVELS) {
    lineage.push(next);
    next = next.inherits && findDefinition(cachedStorage, next.inherits);
  }
  return lineage;
}

export function writeDefinition(cachedStorage: StorageView, definition: Definition): void {
  const { application, name } = definition;
  const before = findDefinition(cachedStorage, definition);
  if (before) unlink(cachedStorage, before);
  cachedStorage.write(definitionRecord, keyOf(definition), definition);
  cachedStorage.write(nameRecord, spellingKey(definition), { application, name });
  if (definition.isPublic) cachedStorage.write(nameRecord, publicKey(name), { application, name });
  if (definition.inherits)
    cachedStorage.write(nameRecord, childKey(definition.inherits, definition), { application, name });
}

export function touchDefinition(cachedStorage: StorageView, name: NamespaceName): void {
  cachedStorage.touch(keyOf(name));
}

export function deleteDefinition(cachedStorage: StorageView, definition: Definition): void {
  unlink(cachedStorage, definition);
  cachedStorage.delete(spellingKey(definition));
  cachedStorage.delete(keyOf(definition));
}

function unlink(cachedStorage: StorageView, { isPublic, inherits, ...name }: Definition): void {
  if (isPublic) cachedStorage.delete(publicKey(name.name));
  if (inherits) cachedStorage.delete(childKey(inherits, name));
}

function childKey(parent: NamespaceName, { application, name }: NamespaceName): string {
  return `${childPrefix(parent)}${application}/${name}`;
}

/** One of the namespaces that inherit it, such as `shop/db`. */
export async function findChild(
  cachedStorage: ReadStorageView,
  parent: NamespaceName,
): Promise<string | undefined> {
  const [heir] = await cachedStorage.scan(childPrefix(parent), { after: "", limit: 1 });
  return heir;
}

const HEIRS_AT_ONCE = 1000;

async function listChildren(cachedStorage: ReadStorageView, parent: NamespaceName): Promise<NamespaceName[]> {
  const heirs: string[] = [];
  for (;;) {
    const page = await cachedStorage.scan(childPrefix(parent), {
      after: heirs.at(-1) ?? "",
      limit: HEIRS_AT_ONCE,
    });
    heirs.push(...page);
    if (page.length < HEIRS_AT_ONCE) break;
  }
  return heirs.map((heir) => {
    const [application = "", name = ""] = heir.split("/");
    return { application, name };
  });
}

/** Depth of the inheritance tree below this namespace; at most MAX_LEVELS. */
export async function levelsBelow(cachedStorage: ReadStorageView, name: NamespaceName): Promise<number> {
  let generation: readonly NamespaceName[] = [name];
  for (let levels = 0; levels < MAX_LEVELS; levels++) {
    const heirs: NamespaceName[] = [];
    for (const parent of generation) heirs.push(...(await listChildren(cachedStorage, parent)));
    if (heirs.length === 0) return levels;
    generation = heirs;
  }
  return MAX_LEVELS;
}

/** @param limit 0: all */
export function listDefinitions(
  cachedStorage: ReadStorageView,
  application: string,
  limit = 0,
): Promise<string[]> {
  return cachedStorage.list(`namespace/${application}/`, { limit });
}

/** The fallback for clusters without content. */
export const DEFAULT_CLUSTER = "default";

const MAX_CLUSTERS = 256;

const clusterRecord = jsonRecord<Record<string, never>>("config-cluster", 1);

const folderOf = (application: string) => `cluster/${application}/`;

/** A cluster, such as a data center or environment, is created by the first write to it. */
export function listClusters(cachedStorage: ReadStorageView, application: string): Promise<string[]> {
  return cachedStorage.list(folderOf(application));
}

/** @throws VaultError invalid_request when there are too many */
export async function noteCluster(
  cachedStorage: StorageView,
  application: string,
  cluster: string,
): Promise<void> {
  const key = folderOf(application) + cluster;
  if (cachedStorage.read(clusterRecord, key)) return;
  if ((await listClusters(cachedStorage, application)).length >= MAX_CLUSTERS)
    throwInvalid(`an application has at most ${MAX_CLUSTERS} clusters`);
  cachedStorage.write(clusterRecord, key, {});
}

export async function forgetClusters(cachedStorage: StorageView, application: string): Promise<void> {
  for (const name of await listClusters(cachedStorage, application))
    cachedStorage.delete(folderOf(application) + name);
}

// Deleted content is removed in steps: a long history exceeds one log entry.
const removedRecord = jsonRecord<Record<string, never>>("config-removed", 1);
const FOLDER = "removed/";
const PART = 500;

/** Storage prefix of a namespace's drafts and releases. */
export function contentFolder(id: string): string {
  return `content/${id}/`;
}

export function removeContent(storage: StorageView, id: string): void {
  storage.write(removedRecord, FOLDER + id, {});
}

/** @returns undefined when nothing is left */
export async function removeSome(storage: StorageView): Promise<string | undefined> {
  const [id] = await storage.list(FOLDER, { limit: 1 });
  if (id === undefined) return undefined;
  const folder = contentFolder(id);
  const names = await storage.scan(folder, { after: "", limit: PART });
  for (const name of names) storage.delete(folder + name);
  if (names.length < PART) storage.delete(FOLDER + id);
  return id;
}
