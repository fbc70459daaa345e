// Reads and writes secrets of kv version 1 and 2, and of the cubbyhole, which has the paths of version 1.

import { commandLine } from "#lib/base/shell-word.ts";
import { ApiError, isConflict, send } from "../../api/client.ts";
import { isPlainKey } from "../../api/commands.ts";
import { isObject, isSame, type JsonObject, numberOf, objectOf, textOf } from "../../api/json.ts";
import { hasStatus } from "../../api/read.ts";
import { exists, existsError } from "../../parts/safe-write.ts";
import { isAllowed, sendIfAllowed } from "../../state/capabilities.ts";
import type { Mount } from "../../state/mounts.ts";

export interface Version {
  readonly number: number;
  readonly created: string;
  /** Empty if unknown. */
  readonly writer: string;
  /** Empty if it is not deleted. */
  readonly deleted: string;
  readonly isDestroyed: boolean;
}

export interface Secret {
  /** `undefined` if this version is deleted or destroyed. */
  readonly data: JsonObject | undefined;
  /** 0 in version 1, which has no versions. */
  readonly version: number;
  readonly created: string;
  readonly custom: JsonObject;
}

export interface Metadata {
  readonly current: number;
  readonly created: string;
  readonly updated: string;
  readonly maxVersions: number;
  readonly casRequired: boolean;
  readonly metadataCasRequired: boolean;
  readonly deleteAfter: string;
  readonly custom: JsonObject;
  /** Newest first. */
  readonly versions: readonly Version[];
}

export function isKv({ type }: Pick<Mount, "type">): boolean {
  return type === "kv" || type === "cubbyhole" || type === "generic";
}

/** The API path for the values. @param path of a secret or folder */
export function valuesPath({ path: at, version }: Mount, path: string): string {
  return `${at}${version === 2 ? "data/" : ""}${path}`;
}

/** All API paths of a secret that policies can allow. */
export function aclPaths(mount: Mount, path: string): readonly string[] {
  if (mount.version === 1) return [mount.path + path];
  const kinds = ["data", "metadata", "delete", "undelete", "destroy"];
  return kinds.map((kind) => `${mount.path}${kind}/${path}`);
}

/** A `vault kv` command. @param words between "kv" and the secret's path */
function kvCommand(words: string, mount: Mount, path: string, ...data: readonly string[]): string {
  return commandLine(`vault kv ${words}`, { mount: mount.path.slice(0, -1) }, path, ...data);
}

export async function readSecret(mount: Mount, path: string, version = 0): Promise<Secret | undefined> {
  const words = version > 0 ? `get -version=${version}` : "get";
  const found = await found404(
    send({
      method: "GET",
      path: valuesPath(mount, path),
      ...(version > 0 && { query: { version: String(version) } }),
      // `vault kv` does not support the cubbyhole.
      ...(mount.type === "kv" && { command: kvCommand(words, mount, path) }),
    }),
  );
  if (mount.version === 1) return found && { data: found.data, version: 0, created: "", custom: {} };
  const data = objectOf(found?.data);
  if (!isObject(data.metadata)) return undefined;
  const { metadata } = data;
  return {
    data: isObject(data.data) ? data.data : undefined,
    version: numberOf(metadata.version),
    created: textOf(metadata.created_time),
    custom: objectOf(metadata.custom_metadata),
  };
}

/** For a deleted version the server returns 404 with metadata, for a missing secret without. */
async function found404(asked: Promise<{ data: JsonObject }>): Promise<{ data: JsonObject } | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (!hasStatus(error, 404)) throw error;
    return isObject(error.body.data) ? { data: error.body.data } : undefined;
  }
}

/** @param cas the version to replace; `undefined` replaces any version */
export async function writeSecret(mount: Mount, path: string, data: JsonObject, cas?: number): Promise<void> {
  const keys = Object.keys(data);
  const values = keys.map((name) => `${name}=…`);
  const put = kvCommand(cas === undefined ? "put" : `put -cas=${cas}`, mount, path, ...values);
  const command = mount.type === "kv" && keys.length > 0 && keys.every(isPlainKey) ? { command: put } : {};
  const request = { method: "POST", path: valuesPath(mount, path), ...command } as const;
  if (mount.version === 1) {
    await send({ ...request, body: data, open: [], isRepeatable: true });
    return;
  }
  if (cas === undefined) return void (await send({ ...request, body: { data } }));
  try {
    await send({ ...request, body: { data, options: { cas } }, isRepeatable: true });
  } catch (error) {
    // The request may have been sent twice, and the duplicate rejected.
    if (!isConflict(error) || !(await isStored(mount, path, { data, version: cas + 1 }))) throw error;
  }
}

/**
 * @param mayOverwrite decides for a secret of version 1 that cannot be read, and so may exist
 * @returns whether it was written @throws Error if the secret exists
 */
export async function createSecret(
  mount: Mount,
  path: string,
  data: JsonObject,
  mayOverwrite: () => boolean | Promise<boolean>,
): Promise<boolean> {
  const name = mount.path + path;
  // Version 1 has no check-and-set, so this reads first.
  const isThere = mount.version === 1 && (await exists(name));
  if (isThere) throw existsError(name);
  if (isThere === undefined && !(await mayOverwrite())) return false;
  try {
    await writeSecret(mount, path, data, mount.version === 2 ? 0 : undefined);
    return true;
  } catch (error) {
    if (!hasStatus(error, 403) || !error.call) throw isConflict(error) ? existsError(name) : error;
    if (mount.version === 2 && (await mayOnlyCreate(valuesPath(mount, path)))) throw existsError(name);
    throw new ApiError(403, error.message, error.body, { ...error.call, isCreation: true });
  }
}

/** The server denies such a token's write to an existing secret before it compares versions. */
async function mayOnlyCreate(path: string): Promise<boolean> {
  return (await isAllowed(path, ["create"])) && !(await isAllowed(path, ["update"]));
}

/** For a secret that cannot be read. Needs its version only with `cas_required`. */
export async function replaceSecret(mount: Mount, path: string, data: JsonObject): Promise<void> {
  try {
    await writeSecret(mount, path, data);
  } catch (error) {
    if (!hasStatus(error, 400) || !error.message.startsWith("check-and-set parameter required")) throw error;
    await writeSecret(mount, path, data, await newestVersion(mount, path));
  }
}

async function isStored(
  mount: Mount,
  path: string,
  { data, version }: { data: JsonObject; version: number },
): Promise<boolean> {
  const stored = await readSecret(mount, path).catch(() => undefined);
  return stored?.version === version && isSame(stored.data, data);
}

/** Uses the metadata or the secret itself, depending on the permissions. */
export async function newestVersion(mount: Mount, path: string): Promise<number> {
  const metadata = await readMetadata(mount, path).catch(() => undefined);
  return metadata?.current ?? (await readSecret(mount, path))?.version ?? 0;
}

export async function readMetadata(mount: Mount, path: string): Promise<Metadata | undefined> {
  if (mount.version === 1) return undefined;
  const command = kvCommand("metadata get", mount, path);
  const found = await found404(
    sendIfAllowed({ method: "GET", path: `${mount.path}metadata/${path}`, command }),
  );
  return found && metadataOf(found.data);
}

function metadataOf(data: JsonObject): Metadata {
  const versions = Object.entries(objectOf(data.versions)).map(([number, info]): Version => {
    const { created_by, created_time, deletion_time, destroyed } = objectOf(info);
    const deleted = textOf(deletion_time);
    const isGone = deleted !== "" && Date.parse(deleted) <= Date.now();
    return {
      number: Number(number),
      created: textOf(created_time),
      writer: textOf(objectOf(created_by).actor),
      deleted: isGone ? deleted : "",
      isDestroyed: destroyed === true,
    };
  });
  return {
    current: numberOf(data.current_version),
    created: textOf(data.created_time),
    updated: textOf(data.updated_time),
    maxVersions: numberOf(data.max_versions),
    casRequired: data.cas_required === true,
    metadataCasRequired: data.metadata_cas_required === true,
    deleteAfter: textOf(data.delete_version_after),
    custom: objectOf(data.custom_metadata),
    versions: versions.sort((a, b) => b.number - a.number),
  };
}

/** Deletes the newest version, or in version 1 the whole secret. */
export async function deleteSecret(mount: Mount, path: string): Promise<void> {
  const command = kvCommand("delete", mount, path);
  await send({ method: "DELETE", path: valuesPath(mount, path), command });
}

export async function changeVersions(
  how: "delete" | "undelete" | "destroy",
  mount: Mount,
  { path, versions }: { path: string; versions: readonly number[] },
): Promise<void> {
  const command = kvCommand(`${how} -versions=${versions.join(",")}`, mount, path);
  const asked = { method: "POST", path: `${mount.path}${how}/${path}`, body: { versions }, command } as const;
  await send({ ...asked, isRepeatable: true });
}

export async function removeSecret(mount: Mount, path: string): Promise<void> {
  if (mount.version === 1) return deleteSecret(mount, path);
  const command = kvCommand("metadata delete", mount, path);
  await send({ method: "DELETE", path: `${mount.path}metadata/${path}`, command });
}
