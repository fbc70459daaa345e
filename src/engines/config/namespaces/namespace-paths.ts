// <mount>/namespaces/:application: the namespaces of an application, without their content.
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { caseless } from "#sdk/logical/fields/field.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { applications, requireApplication } from "../applications/application.ts";
import { type ConfigMount, requireComment, requireName } from "../place.ts";
import { deleteHeads, emitChange, nextNotification } from "../releases/stored-release.ts";
import { type IncludedLayer, requireNotDenied, requireReadable } from "../require-readable.ts";
import {
  DEFAULT_CLUSTER,
  type Definition,
  deleteDefinition,
  findChild,
  findDefinition,
  findPublic,
  findSpelling,
  levelsBelow,
  lineageOf,
  listClusters,
  listDefinitions,
  MAX_LEVELS,
  type NamespaceName,
  removeContent,
  touchDefinition,
  writeDefinition,
} from "./definition.ts";
import { formatOf } from "./format.ts";

const MAX_NAMESPACES = 1000;
const ID_BYTES = 12;

const applicationField = { application: text("Name of the application.") };
const fields = {
  ...applicationField,
  namespace: text(
    "Name of the namespace. Its extension sets the format: .json, .yaml, .yml, .toml, .xml, .txt. The default is properties.",
  ),
  public: boolean("Allow other applications to inherit it, and their clients to read it by name."),
  inherits: caseless(
    text(
      "Name of a namespace of the same application, or of a public one, whose items apply where this one has none.",
    ),
  ),
  merge_clusters: boolean(
    "Clusters override single items of the cluster default. False: they override all items, as in Apollo.",
  ),
  description: text("Description of the namespace."),
};
type Fields = typeof fields;

export const namespacePaths = [
  definePath<ConfigMount>()(applicationField, {
    pattern: "namespaces/:application",
    summary: "Names of an application's namespaces.",
    operations: {
      list: reads(async (_mount, call) => ({
        data: { keys: await listDefinitions(call.cachedStorage, call.fields.application ?? "") },
      })),
    },
  }),
  definePath<ConfigMount>()(fields, {
    pattern: "namespaces/:application/:namespace",
    keepsOmitted: true,
    changesAccess: true,
    summary: "A namespace: a set of settings that are released together.",
    exists: (_mount, call) => findDefinition(call.cachedStorage, nameOf(call)) !== undefined,
    operations: {
      read: reads(readNamespace, { summary: "Read the settings of a namespace." }),
      update: writes(changeNamespace, { summary: "Create a namespace, or change the given settings." }),
      delete: writes(removeNamespace, {
        summary: "Permanently delete a namespace with its settings and releases in all clusters.",
      }),
    },
  }),
];

function nameOf({
  fields: { application = "", namespace = "" },
}: Pick<ReadCall<Fields>, "fields">): NamespaceName {
  return { application, name: namespace };
}

function readNamespace(_mount: ConfigMount, call: ReadCall<Fields>): Response | undefined {
  const found = findDefinition(call.cachedStorage, nameOf(call));
  if (!found) return undefined;
  const { application, name, inherits } = found;
  return {
    data: {
      format: formatOf(name),
      public: found.isPublic,
      inherits: inherits?.name ?? "",
      inherits_from: inherits?.application ?? "",
      merge_clusters: found.mergesClusters,
      description: found.description,
      levels: lineageOf(call.cachedStorage, { application, name }).length,
      created_time: formatRfc3339(found.createdMs),
      updated_time: formatRfc3339(found.updatedMs),
    },
  };
}

type ChangeCall = Pick<
  WriteCall<Fields>,
  "cachedStorage" | "storage" | "nowMs" | "emitEvent" | "fields" | "request" | "subRequests"
>;

export async function changeNamespace(mount: ConfigMount, call: ChangeCall): Promise<undefined> {
  const { cachedStorage, storage, nowMs } = call;
  const { description, public: isPublic, merge_clusters: mergesClusters } = call.fields;
  const name = nameOf(call);
  requireApplication(cachedStorage, name.application);
  const stored = findDefinition(cachedStorage, name);
  if (isPublic && stored && !stored.isPublic) await requireExposable(call, "public", stored);
  const place = { application: name.application, cluster: DEFAULT_CLUSTER, namespace: name.name };
  // Merging exposes the default cluster to the readers of clusters that have their own release.
  if (mergesClusters && stored && !stored.mergesClusters) requireReadable(call, "merge_clusters", place);
  const before = stored ?? (await newDefinition(mount, call, name));
  const inherits = await parentOf(call, before);
  await requireFewLevels(cachedStorage, before, inherits);
  const after: Definition = {
    ...before,
    isPublic: isPublic ?? before.isPublic,
    mergesClusters: mergesClusters ?? before.mergesClusters,
    description: requireComment("description", description ?? before.description),
    updatedMs: nowMs,
    notification: nextNotification(storage),
  };
  const { inherits: _, ...plain } = after;
  const changed = inherits ? { ...plain, inherits } : plain;
  await requirePublicity(call, before, changed);
  if (!stored) applications.touch(cachedStorage, name.application);
  if (inherits && !isParentOf(before, inherits)) touchDefinition(cachedStorage, inherits);
  writeDefinition(cachedStorage, changed);
  emitChange(call, "config/namespace-write", { ...place, notification: changed.notification });
}

async function newDefinition(
  { random }: ConfigMount,
  { cachedStorage, nowMs }: ChangeCall,
  name: NamespaceName,
): Promise<Definition> {
  requireName("namespace", name.name);
  if (name.name.toLowerCase().endsWith(".properties"))
    throwInvalid("a namespace with properties has no extension: omit .properties, as in Apollo");
  const similar = findSpelling(cachedStorage, name);
  if (similar !== undefined) throwInvalid(`${similar} exists, and differs only in case`);
  if ((await listDefinitions(cachedStorage, name.application, MAX_NAMESPACES)).length >= MAX_NAMESPACES)
    throwInvalid(`an application has at most ${MAX_NAMESPACES} namespaces`);
  const id = random.bytes(ID_BYTES).toHex();
  const times = { createdMs: nowMs, updatedMs: nowMs, notification: 0 };
  return { ...name, id, isPublic: false, mergesClusters: false, description: "", ...times };
}

/** By default a new namespace inherits the public namespace of the same name, as in Apollo. */
async function parentOf(call: ChangeCall, before: Definition): Promise<NamespaceName | undefined> {
  const { cachedStorage, fields } = call;
  const { inherits } = fields;
  const { application } = before;
  if (inherits === "") return undefined;
  if (inherits === undefined) {
    if (findDefinition(cachedStorage, before) || fields.public) return before.inherits;
    return shortName(findPublic(cachedStorage, before.name));
  }
  const own =
    inherits === before.name ? undefined : findDefinition(cachedStorage, { application, name: inherits });
  const parent = own ?? findPublic(cachedStorage, inherits);
  if (!parent)
    throwInvalid("inherits: neither this application nor a public one has a namespace of that name");
  const isCircle = lineageOf(cachedStorage, parent).some(({ id }) => id === before.id);
  if (isCircle) throwInvalid("inherits: the namespaces would inherit each other");
  if (!parent.isPublic && !isParentOf(before, parent)) await requireExposable(call, "inherits", parent);
  return shortName(parent);
}

/**
 * A namespace that is inherited or public can be read under other paths, in every cluster, and so can those
 * that it inherits.
 * @throws VaultError permission_denied
 */
async function requireExposable(
  call: ChangeCall,
  field: "inherits" | "public",
  exposed: NamespaceName,
): Promise<void> {
  const { cachedStorage } = call;
  const { application, name: namespace } = exposed;
  // The wildcard stands for the clusters that are created later.
  for (const cluster of [DEFAULT_CLUSTER, ...(await listClusters(cachedStorage, application)), "+"])
    requireReadable(call, field, { application, cluster, namespace });
  const inherited: IncludedLayer[] = [];
  for (const definition of lineageOf(cachedStorage, exposed).slice(1)) {
    if (definition.isPublic) continue;
    const { application: owner, name } = definition;
    for (const cluster of [DEFAULT_CLUSTER, ...(await listClusters(cachedStorage, owner)), "+"])
      inherited.push({ application: owner, cluster, namespace: name, definition });
  }
  requireNotDenied(call, inherited);
}

/** Also checks descendants: a read would omit their last levels. */
async function requireFewLevels(
  cachedStorage: ReadCall["cachedStorage"],
  before: Definition,
  parent: NamespaceName | undefined,
): Promise<void> {
  if (!parent || isParentOf(before, parent)) return;
  const levels = lineageOf(cachedStorage, parent).length + 1 + (await levelsBelow(cachedStorage, before));
  if (levels > MAX_LEVELS)
    throwInvalid(`inherits: at most ${MAX_LEVELS} levels, with the namespaces that inherit this one`);
}

function isParentOf({ inherits }: Definition, { application, name }: NamespaceName): boolean {
  return application === inherits?.application && name === inherits.name;
}

function shortName(definition: Definition | undefined): NamespaceName | undefined {
  return definition && { application: definition.application, name: definition.name };
}

async function requirePublicity(
  call: ChangeCall,
  before: Definition,
  { isPublic, name, id }: Definition,
): Promise<void> {
  if (before.isPublic && !isPublic) await requireNoChild(call, before);
  const other = isPublic ? findPublic(call.cachedStorage, name) : undefined;
  if (other && other.id !== id)
    throwInvalid(`public: ${other.application} has a public namespace of that name`);
}

async function requireNoChild(call: ChangeCall, name: NamespaceName): Promise<void> {
  const child = await findChild(call.cachedStorage, name);
  if (child === undefined) return;
  const others = call.subRequests();
  const isReadable = others.may("read", `${others.mountOf(call.request.path)?.path}namespaces/${child}`);
  throwInvalid(`${isReadable ? child : "another namespace"} inherits this namespace: change that first`);
}

async function removeNamespace(_mount: ConfigMount, call: WriteCall<Fields>): Promise<undefined> {
  const { cachedStorage, storage } = call;
  const found = findDefinition(cachedStorage, nameOf(call));
  if (!found) return;
  await requireNoChild(call, found);
  deleteDefinition(cachedStorage, found);
  await deleteHeads(cachedStorage, found.id);
  removeContent(storage, found.id);
  call.emitEvent("config/namespace-delete");
}
