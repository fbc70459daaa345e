// <mount>/data/:application/:cluster/:namespace: effective settings. Responses use the KV v2 format, so
// templates and clients read both alike.
import { utf8 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { hmacOf } from "#lib/crypto/hash-function.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import { applications } from "../applications/application.ts";
import { type Item, valuesOf } from "../drafts/item.ts";
import { DEFAULT_CLUSTER, findNamed, listClusters, listDefinitions } from "../namespaces/definition.ts";
import { type Format, formatOf } from "../namespaces/format.ts";
import { type ConfigMount, namesIn, type PlaceNames, pathOf, placeFields } from "../place.ts";
import { readItems } from "../releases/stored-release.ts";
import { requireNotDenied, requireReadable } from "../require-readable.ts";
import { type Layer, layersOf } from "./layers.ts";
import { resolveSecrets } from "./resolve.ts";

const fields = {
  ...placeFields,
  ip: text("Address of the reading instance. Default: the request's source address."),
  label: text("Label of the instance that reads."),
  data_center: text("Fallback cluster if the requested one has no settings."),
  origins: boolean("Also return the namespace, cluster and release of each value."),
  resolve: boolean("False returns references instead of secrets."),
};
type Call = ReadCall<typeof fields>;

const { application, cluster } = placeFields;
const applicationFields = { application };
const clusterFields = { application, cluster };

export const dataPaths = [
  definePath<ConfigMount>()({
    pattern: "data",
    summary: "Names of all applications.",
    operations: {
      list: reads(async (_mount, { cachedStorage }) => ({
        data: { keys: folders(await applications.list(cachedStorage)) },
      })),
    },
  }),
  definePath<ConfigMount>()(applicationFields, {
    pattern: "data/:application",
    summary: "Names of an application's clusters.",
    operations: {
      list: reads(async (_mount, call) => ({
        data: { keys: folders(await listClusters(call.cachedStorage, call.fields.application ?? "")) },
      })),
    },
  }),
  definePath<ConfigMount>()(clusterFields, {
    pattern: "data/:application/:cluster",
    summary: "Names of an application's namespaces.",
    operations: {
      list: reads(async (_mount, call) => ({
        data: { keys: await listDefinitions(call.cachedStorage, call.fields.application ?? "") },
      })),
    },
  }),
  definePath<ConfigMount>()(fields, {
    pattern: "data/:application/:cluster/:namespace",
    summary: "Released settings, including inherited ones.",
    description: `Items missing from the cluster are taken from the cluster ${DEFAULT_CLUSTER}. Secret references are resolved with the caller's permissions.`,
    operations: { read: reads(readData) },
  }),
];

function folders(names: readonly string[]): string[] {
  return names.map((name) => `${name}/`);
}

/** A public namespace is found in any case, so policies must also allow the read under its stored name. */
function readAsStored(call: Call, place: PlaceNames): Promise<Response | undefined> {
  const others = call.subRequests();
  return others.repeatAt(`${others.mountOf(call.request.path)?.path}data/${pathOf(place)}`);
}

async function readData(_mount: ConfigMount, call: Call): Promise<Response | undefined> {
  const { cachedStorage, storage, fields: given, request } = call;
  const place = namesIn(given);
  const found = findNamed(cachedStorage, { application: place.application, name: place.namespace });
  if (found && found.name !== place.namespace) return readAsStored(call, { ...place, namespace: found.name });
  const [first, ...others] =
    layersOf(cachedStorage, place, {
      address: given.ip || request.connection.remoteAddress,
      label: given.label ?? "",
      dataCenter: given.data_center ?? "",
    }) ?? [];
  if (!first) return undefined;
  const layers = [first, ...others] as const;
  // Apollo clients always send their data center, so it needs permission only if it contributes settings.
  const fallback = layers.find(({ cluster }) => cluster !== place.cluster && cluster !== DEFAULT_CLUSTER);
  if (fallback) requireReadable(call, "data_center", { ...place, cluster: fallback.cluster });
  const included = layers.filter((layer) => pathOf(layer) !== pathOf(place));
  requireNotDenied(call, included);
  const paths = given.resolve === false ? undefined : () => call.subRequests();
  const effective = await effectiveOf(storage, layers, paths);
  return {
    data: {
      data: valuesOf(effective.items),
      metadata: describe(effective, layers),
      ...(given.origins && { origins: describeOrigins(effective) }),
    },
  };
}

function describe({ format, key }: Effective, layers: readonly Layer[]): JsonObject {
  const newestMs = Math.max(...layers.map(({ release }) => release.createdMs));
  return { format, key, created_time: formatRfc3339(newestMs), releases: layers.map(originOf) };
}

function originOf({ application, cluster, namespace, release }: Layer): JsonObject {
  return { application, cluster, namespace, release: release.release };
}

function describeOrigins({ origins }: Effective): JsonObject {
  return Object.fromEntries([...origins].map(([key, layer]) => [key, originOf(layer)]));
}

interface Effective {
  readonly format: Format;
  readonly items: readonly Item[];
  /** By item name. */
  readonly origins: ReadonlyMap<string, Layer>;
  /** Changes with the settings or any referenced secret. */
  readonly key: string;
}

/**
 * @param layers at least one
 * @param paths undefined: references stay as they are
 * @throws VaultError that names a reference which the reader may not follow
 */
async function effectiveOf(
  storage: ReadStorageView,
  layers: readonly [Layer, ...Layer[]],
  paths: (() => SubRequests) | undefined,
): Promise<Effective> {
  const [first] = layers;
  const format = formatOf(first.namespace);
  const merged = new Map<string, Item>();
  const origins = new Map<string, Layer>();
  for (const layer of layers.toReversed()) {
    for (const item of readItems(storage, layer, layer.release.content)) {
      merged.set(item.key, item);
      origins.set(item.key, layer);
    }
  }
  const key = layers.map(({ release }) => release.key).join("+");
  const items = [...merged.values()];
  if (!paths) return { format, items, origins, key };
  const resolved = await resolveSecrets(items, format, paths);
  const digest = resolved.secrets.length > 0 ? `+${digestOf(first.head.salt, resolved.secrets)}` : "";
  return { format, items: resolved.items, origins, key: key + digest };
}

/** Detects changes. The salt keeps it from revealing the secrets. */
function digestOf(salt: string, secrets: readonly string[]): string {
  return hmacOf("sha2-256", utf8(salt), utf8(JSON.stringify(secrets)))
    .subarray(0, 8)
    .toHex();
}
