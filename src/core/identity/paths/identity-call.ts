// Shared by the handlers below `identity/`: records of the request's namespace, and mount descriptions.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { listFields } from "#sdk/framework/list-names.ts";
import type { ListedItem } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import type { SystemReadCall, SystemWriteCall } from "../../model/system-path.ts";
import type { Alias } from "../entity.ts";
import type { Identity } from "../identity.ts";
import type { IdentityRecords } from "../identity-records.ts";

export type ListCall = SystemReadCall<typeof listFields>;
type AnyCall = SystemReadCall | SystemWriteCall;

/** Describes the mount of an alias, with one lookup for each mount. */
export type DescribeMount = (accessor: string) => JsonObject;

export function recordsOf(
  identity: Identity,
  { transaction, request }: Pick<AnyCall, "transaction" | "request">,
): IdentityRecords {
  return identity.records(transaction, request.namespace);
}

export function mountsOf(
  identity: Identity,
  { transaction, request }: Pick<AnyCall, "transaction" | "request">,
): DescribeMount {
  const known = new Map<string, JsonObject>();
  return (accessor) => {
    const described = known.get(accessor);
    if (described) return described;
    const mount = identity.mountOf(transaction, request.namespace, accessor);
    const made = mount ? { mount_type: mount.type, mount_path: mount.path } : {};
    known.set(accessor, made);
    return made;
  };
}

export function describeAlias(alias: Alias, ownerId: string, describeMount: DescribeMount): JsonObject {
  return {
    id: alias.id,
    canonical_id: ownerId,
    mount_accessor: alias.mountAccessor,
    metadata: alias.metadata,
    custom_metadata: alias.customMetadata ?? {},
    name: alias.name,
    merged_from_canonical_ids: alias.mergedFrom.length > 0 ? alias.mergedFrom : null,
    ...times(alias),
    local: false,
    ...describeMount(alias.mountAccessor),
  };
}

/** An alias in the `key_info` of a list. */
export function summarizeAlias(alias: Alias, describeMount: DescribeMount): JsonObject {
  const { id, name, mountAccessor } = alias;
  const mount = describeMount(mountAccessor);
  // The name of an AppRole alias is the role ID, which does not tell users which role it is.
  const role_name = mount.mount_type === "approle" && alias.metadata?.role_name;
  return { id, name, mount_accessor: mountAccessor, ...mount, ...(role_name && { metadata: { role_name } }) };
}

export function times({ createdAtMs, updatedAtMs }: Pick<Alias, "createdAtMs" | "updatedAtMs">): JsonObject {
  return { creation_time: formatRfc3339(createdAtMs), last_update_time: formatRfc3339(updatedAtMs) };
}

/** For `itemPaths`: an entity or a group is read by ID, and by its name, which ignores case. */
export function pathsByIdAndName(kind: "entity" | "group", listed: "id" | "name") {
  return ({ key, info, mount }: ListedItem): string[] => {
    const name = String(info.name);
    const byId = `${mount}${kind}/id/${key}`;
    const byName = [...new Set([name, name.toLowerCase()])].map((one) => `${mount}${kind}/name/${one}`);
    return listed === "id" ? [byId, ...byName] : [...byName, byId];
  };
}

/** `undefined` (404) for an empty list. */
export async function listing<T>(
  { limit }: ListOptions,
  all: AsyncIterable<T>,
  describe: (value: T) => { key: string; id: string; info: JsonObject },
): Promise<Response | undefined> {
  const keys: string[] = [];
  const info: Record<string, JsonObject> = Object.create(null);
  for await (const value of all) {
    const described = describe(value);
    keys.push(described.key);
    info[described.id] = described.info;
    if (keys.length === limit) break;
  }
  return keys.length > 0 ? { data: { keys, key_info: info } } : undefined;
}
