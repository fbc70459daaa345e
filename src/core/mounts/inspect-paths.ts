// sys/internal/inspect/router: all mounts and the storage prefixes of their data, for support.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { storageKey } from "#storage/key-areas.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import { shownPath } from "./mount-info.ts";
import type { Mounts } from "./mounts.ts";

const FIELDS = { tag: text("Table to return: root, uuid, accessor or storage.") };

/** How Vault sorts each table, and whether it shows the storage prefix. */
const TABLES: Readonly<Record<string, { key: keyof MountEntry; hasStorage: boolean }>> = {
  root: { key: "path", hasStorage: true },
  uuid: { key: "uuid", hasStorage: false },
  accessor: { key: "accessor", hasStorage: false },
  storage: { key: "uuid", hasStorage: true },
};

/** @param isOn the `introspection_endpoint` setting */
export function inspectPaths(mounts: Mounts, isOn: boolean): AnyPath<unknown>[] {
  return [
    systemPath(FIELDS, {
      pattern: "internal/inspect/router/:tag",
      access: "sudo",
      summary: "All mounts with their IDs and storage prefixes.",
      operations: {
        read: systemReads((call) => {
          if (!isOn)
            throwInvalid("sys/internal/inspect is disabled: set introspection_endpoint in the configuration");
          return inspect(mounts, call);
        }),
      },
    }),
  ];
}

async function inspect(
  mounts: Mounts,
  { fields, transaction, request }: SystemReadCall<typeof FIELDS>,
): Promise<Response> {
  const { tag = "" } = fields;
  const table = Object.hasOwn(TABLES, tag) ? TABLES[tag] : undefined;
  if (!table) throwInvalid("unknown table: expected root, uuid, accessor or storage");
  const entries = await mounts.all(transaction, request.namespace);
  const sorted = entries.toSorted((a, b) => (String(a[table.key]) < String(b[table.key]) ? -1 : 1));
  return { data: { [tag]: sorted.map((entry) => describe(entry, request.namespace, table.hasStorage)) } };
}

function describe(entry: MountEntry, namespace: string, hasStorage: boolean): JsonObject {
  const { uuid, accessor, type, isMoving, isClosing } = entry;
  return {
    accessor,
    mount_namespace: "",
    mount_path: shownPath(entry),
    mount_type: type,
    ...(hasStorage && {
      storage_prefix: storageKey("logical", namespace, `${uuid}/`),
      tainted: isMoving === true || isClosing === true,
    }),
    uuid,
  };
}
