import { encodeJson } from "#lib/base/json/json-text.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { requireApplication } from "../../applications/application.ts";
import { findDefinition, listClusters, listDefinitions, noteCluster } from "../../namespaces/definition.ts";
import { formatOf } from "../../namespaces/format.ts";
import { changeNamespace } from "../../namespaces/namespace-paths.ts";
import { type ConfigMount, requireName } from "../../place.ts";
import {
  CLUSTERS,
  NAMESPACE,
  NAMESPACES,
  namespacePathOf,
  openFields,
  operatorFields,
  placeOf,
  plain,
  ROOT,
  shownItems,
} from "./content-paths.ts";

type Call = ReadCall<typeof openFields>;

const MAX_LIST_MIB = 32;

const clusterFields = {
  ...openFields,
  name: text("Name of the cluster."),
  appId: text("Name of the application."),
};
const newFields = {
  ...operatorFields,
  application: text("Name of the application."),
  name: text("Name of the namespace."),
  appId: text("Name of the application."),
  format: text("properties, json, yml, yaml, xml or txt."),
  isPublic: boolean("Other applications may inherit it."),
  comment: text("Description of the namespace."),
  appendNamespacePrefix: boolean("Has no effect: names stay as they are."),
};

export const openNamespacePaths = [
  definePath<ConfigMount>()(clusterFields, {
    pattern: CLUSTERS,
    summary: "Create a cluster (Apollo Open API).",
    operations: {
      update: writes(async (_mount, call) => {
        const { application = "", name = "" } = call.fields;
        requireApplication(call.cachedStorage, application);
        if (name === "") throwInvalid("name is missing");
        await noteCluster(call.cachedStorage, application, requireName("name", name));
        return plain({ name, appId: application });
      }),
    },
  }),
  definePath<ConfigMount>()(openFields, {
    pattern: `${CLUSTERS}/:cluster`,
    summary: "A cluster (Apollo Open API).",
    operations: {
      read: reads(async (_mount, { cachedStorage, fields }) => {
        const { application = "", cluster: name = "" } = fields;
        const isThere = (await listClusters(cachedStorage, application)).includes(name);
        return isThere ? plain({ name, appId: application }) : undefined;
      }),
    },
  }),
  definePath<ConfigMount>()(openFields, {
    pattern: NAMESPACES,
    summary: "Namespaces with their items (Apollo Open API).",
    operations: {
      read: reads((_mount, call) => listNamespaces(call)),
    },
  }),
  definePath<ConfigMount>()(openFields, {
    pattern: NAMESPACE,
    summary: "A namespace with its items (Apollo Open API).",
    operations: {
      read: reads(async (_mount, call) => plain(await namespaceOf(call, call.fields.namespace ?? ""))),
    },
  }),
  definePath<ConfigMount>()(newFields, {
    pattern: `${ROOT}/apps/:application/appnamespaces`,
    changesAccess: true,
    summary: "Create a namespace (Apollo Open API).",
    operations: {
      update: writes(createNamespace),
    },
  }),
];

/** Encodes each namespace separately: encoding the whole list would block the thread. */
async function listNamespaces(call: Call): Promise<Response> {
  const names = await listDefinitions(call.cachedStorage, call.fields.application ?? "");
  const others = call.subRequests();
  const described: RawJson[] = [];
  const pause = timeSlices();
  let length = 0;
  for (const name of names) {
    await pause();
    if (!others.mayRepeatAt(namespacePathOf(call, name))) continue;
    const bytes = encodeJson(await namespaceOf(call, name));
    length += bytes.length;
    if (length > MAX_LIST_MIB * 2 ** 20)
      throwInvalid(`the namespaces exceed ${MAX_LIST_MIB} MiB: read them individually`);
    described.push(new RawJson(bytes));
  }
  return plain(described);
}

async function createNamespace(mount: ConfigMount, call: WriteCall<typeof newFields>): Promise<Response> {
  const { application = "", name = "", format = "properties" } = call.fields;
  if (name === "") throwInvalid("name is missing");
  const isNamed = format === "properties" || name.endsWith(`.${format}`);
  const namespace = isNamed ? name : `${name}.${format}`;
  const { cachedStorage, storage, nowMs, emitEvent, request } = call;
  const stored = findDefinition(cachedStorage, { application, name: namespace });
  const { isPublic = stored?.isPublic ?? false, comment = stored?.description ?? "" } = call.fields;
  const changes = new Map<string, string>();
  if (stored && isPublic !== stored.isPublic) changes.set("public", String(isPublic));
  if (stored && comment !== stored.description) changes.set("description", comment);
  // Permission to create namespaces does not include changing existing ones.
  const path = `${mount.path}namespaces/${application}/${namespace}`;
  if (changes.size > 0 && !call.subRequests().may("update", path, changes))
    throw new VaultError(
      "permission_denied",
      `permission denied: the namespace exists, and changing it requires update on ${path}`,
    );
  const subRequests = () => call.subRequests();
  const fields = { application, namespace, public: isPublic, description: comment };
  if (!stored || changes.size > 0)
    await changeNamespace(mount, { request, subRequests, cachedStorage, storage, nowMs, emitEvent, fields });
  const shownComment = call.fields.comment ?? (subRequests().may("read", path) ? comment : "");
  return plain({ appId: application, name: namespace, format, isPublic, comment: shownComment });
}

async function namespaceOf(call: Call, namespace: string) {
  const place = placeOf(call, namespace);
  return {
    appId: place.application,
    clusterName: place.cluster,
    namespaceName: place.namespace,
    comment: place.definition.description,
    format: formatOf(place.namespace),
    isPublic: place.definition.isPublic,
    items: await shownItems(call, place),
  };
}
