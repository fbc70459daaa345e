// sys/namespaces: parts of the cluster with their own mounts, policies, tokens and identities.

import { type JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { prefixesOf, withoutSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { MemberEncoder } from "#sdk/framework/encoded-members.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { object } from "#sdk/logical/fields/collections.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, secretText, text, unsupported } from "#sdk/logical/fields/scalars.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { AnyPath, ListedItem } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { requireNoneDenied } from "../../model/acl.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import {
  hashOfUnlockKey,
  MAX_NAMESPACE_DEPTH,
  type NamespaceRecord,
  namespaceKey,
  namespaceRecord,
  requireNamespaceUnlocked,
} from "../../state/namespace-record.ts";
import type { StateCache } from "../../state/state-cache.ts";
import type { Transaction } from "../../state/transaction.ts";
import type { NamespaceRemoval } from "./namespace-removal.ts";
import { type NewNamespaceOptions, writeNewNamespace } from "./new-namespace.ts";

const FIELDS = {
  path: text("Namespace path, relative to the request's namespace."),
  custom_metadata: object("Custom metadata as string key-value pairs."),
};
const NO_SEALS = "namespaces have no seals of their own. To block access to one, use `vault namespace lock`";
const DELETE_FIELDS = {
  ...FIELDS,
  seal: unsupported(NO_SEALS),
  pgp_keys: unsupported(NO_SEALS),
  force: apiOnly(
    boolean(
      "DELETE: discard leases that cannot be revoked. Their credentials may remain valid in external systems.",
    ),
  ),
};
const LOCK_FIELDS = {
  path: FIELDS.path,
  unlock_key: apiOnly(secretText("Not used: locking generates the unlock key.")),
};
const UNLOCK_FIELDS = {
  path: FIELDS.path,
  unlock_key: secretText("Unlock key returned when the namespace was locked."),
};
type ReadCall = SystemReadCall<typeof FIELDS>;
type WriteCall = SystemWriteCall<typeof FIELDS>;
type DeleteCall = SystemWriteCall<typeof DELETE_FIELDS>;
type LockCall = SystemWriteCall<typeof LOCK_FIELDS>;

const MAX_METADATA_BYTES = 64 * 1024;
/** Without `-unlock-key`, Vault's CLI sends "(not set)". */
const OMITTED_KEYS = ["", "(not set)"];

export interface NamespacePathOptions extends NewNamespaceOptions {
  readonly cache: StateCache;
  readonly removal: NamespaceRemoval;
}

export function namespacePaths(options: NamespacePathOptions): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "namespaces",
      itemPaths: pathsOfListed,
      summary: "List child namespaces, or all descendants with SCAN.",
      operations: {
        list: systemReads((call) => list(options, call, false)),
        scan: systemReads((call) => list(options, call, true)),
      },
    }),
    systemPath(DELETE_FIELDS, {
      pattern: "namespaces/:path*",
      changesAccess: true,
      takesBounds: true,
      summary: "Manage a namespace, which has its own mounts, policies, tokens and identities.",
      operations: {
        read: systemReads(async (call) => {
          const found = findManaged(call);
          const left = found?.isClosing ? await obstacle(options, call, found) : {};
          return found && { data: describe(found), ...left };
        }),
        update: systemWrites((call) => create(options, call)),
        patch: systemWrites(patch),
        delete: systemWrites((call) => remove(options, call)),
      },
    }),
    ...["", "/:path*"].flatMap((path) => [
      systemPath(LOCK_FIELDS, {
        pattern: `namespaces/api-lock/lock${path}`,
        changesAccess: true,
        access: "sudo",
        writeEffect: "destroys",
        summary: "Lock the API of a namespace and its descendants.",
        operations: { update: systemWrites(lock, { freesSpace: true }) },
      }),
      systemPath(UNLOCK_FIELDS, {
        pattern: `namespaces/api-lock/unlock${path}`,
        changesAccess: true,
        access: "sudo",
        writeEffect: "destroys",
        summary: "Unlock the API of a namespace.",
        operations: { update: systemWrites(unlock, { freesSpace: true }) },
      }),
    ]),
  ];
}

function pathsOfListed({ key }: ListedItem): string[] {
  return spellingsOf(key).flatMap((path) => [path, `${path}/`]);
}

/** A nested namespace can be named from each namespace above it. */
function spellingsOf(relative = "", endpoint = "sys/namespaces"): string[] {
  const path = withoutSlashes(relative);
  const ancestors = ["", ...prefixesOf(path, MAX_NAMESPACE_DEPTH)];
  return ancestors.map((ancestor) => `${ancestor}${endpoint}/${path.slice(ancestor.length)}`);
}

/** Relative to the root namespace, with a trailing slash. */
function pathFrom({ namespacePath = "" }: Request, given = ""): string {
  const path = withoutSlashes(given);
  return path === "" ? namespacePath : `${namespacePath}${path}/`;
}

/** @throws VaultError if a rule denies the request in another spelling, or the parent is locked */
function find(call: ReadCall, endpoint?: string): NamespaceRecord | undefined {
  const { transaction, request, fields } = call;
  requireNoneDenied(call, spellingsOf(fields.path, endpoint));
  const path = pathFrom(request, fields.path);
  // Unlocking works under any lock, as it does in the namespace itself.
  if (endpoint !== "sys/namespaces/api-lock/unlock") requireNamespaceUnlocked(transaction, parentOf(path));
  return transaction.read(namespaceRecord, namespaceKey(path));
}

/** OpenBao's endpoints below `sys/namespaces/NAME`, with their operations. */
const SEAL_ENDPOINTS: ReadonlyMap<string, Operation> = new Map([
  ["seal", "update"],
  ["unseal", "update"],
  ["seal-status", "read"],
  ["delete-sealed", "delete"],
]);

/** A seal endpoint looks like a nested namespace, and counts as one only if the request acts on one. */
function findManaged(call: ReadCall): NamespaceRecord | undefined {
  const found = find(call);
  const { operation } = call.request;
  const [, ...below] = withoutSlashes(call.fields.path ?? "").split("/");
  const name = below.at(-1) ?? "";
  const hasEffect = found && (operation !== "update" || call.fields.custom_metadata);
  if (SEAL_ENDPOINTS.get(name) === operation && !hasEffect)
    throwInvalid(
      `${name} is not supported: ${NO_SEALS}. To manage a namespace named ${name}, send the request in its parent namespace`,
    );
  return found;
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/", path.length - 2) + 1);
}

function describe(namespace: NamespaceRecord): JsonObject {
  const { id, uuid, path, customMetadata, unlockKeyHash, isClosing } = namespace;
  return {
    id,
    uuid,
    path,
    custom_metadata: customMetadata,
    locked: unlockKeyHash !== undefined,
    tainted: isClosing === true,
  };
}

/** `undefined` (404) for an empty list. */
async function list(
  { cache }: NamespacePathOptions,
  { transaction, request }: SystemReadCall,
  isDeep: boolean,
): Promise<Response | undefined> {
  const { namespacePath = "" } = request;
  const folder = namespaceKey(namespacePath);
  const keys: string[] = [];
  const info: Record<string, RawJson> = Object.create(null);
  const encoder = new MemberEncoder("namespaces");
  // Keys are sorted, so a namespace's descendants follow it directly.
  let locked: string | undefined;
  const pause = timeSlices();
  for await (const page of transaction.allKeys(folder)) {
    for (const key of page) {
      await pause();
      const name = key.slice(folder.length);
      const isDirect = name.indexOf("/") === name.length - 1;
      const found = name === "" || !(isDeep || isDirect) ? undefined : cache.read(namespaceRecord, key).value;
      if (!found) continue;
      keys.push(name);
      if (locked !== undefined && name.startsWith(locked)) continue;
      info[name] = await encoder.encode(describe(found));
      if (found.unlockKeyHash !== undefined) locked = name;
    }
  }
  return keys.length > 0 ? { data: { keys, key_info: info } } : undefined;
}

/** An existing namespace keeps its content, and its metadata unless the request has some. */
async function create(options: NamespacePathOptions, call: WriteCall): Promise<Response> {
  const { transaction, request, fields } = call;
  const path = pathFrom(request, fields.path);
  const before = findManaged(call);
  if (before) return { data: describe(changed(transaction, before, fields.custom_metadata)) };
  const customMetadata = textsOf(fields.custom_metadata ?? {});
  const created = await writeNewNamespace(transaction, options, { path, customMetadata });
  return { data: describe(created) };
}

function textsOf(given: JsonObject): Record<string, string> {
  const texts: Record<string, string> = Object.create(null);
  for (const [name, value] of Object.entries(given)) {
    if (typeof value !== "string")
      throwInvalid(`custom_metadata: the value of ${JSON.stringify(name)} must be a string`);
    texts[name] = value;
  }
  if (JSON.stringify(texts).length > MAX_METADATA_BYTES) {
    throwInvalid(`custom_metadata: at most ${MAX_METADATA_BYTES} bytes`);
  }
  return texts;
}

function changed(
  transaction: Transaction,
  before: NamespaceRecord,
  given: JsonObject | undefined,
): NamespaceRecord {
  if (before.isClosing) throwInvalid(`namespace ${JSON.stringify(before.path)} is being deleted`);
  if (!given) return before;
  const after = { ...before, customMetadata: textsOf(given) };
  transaction.write(namespaceRecord, namespaceKey(before.path), after);
  return after;
}

/** `null` removes a key, or all of them in place of `custom_metadata` (RFC 7386). */
function patch(call: WriteCall): Response {
  const before = find(call) ?? throwInvalid("namespace not found");
  const given = call.request.parameters.get("custom_metadata");
  const isCleared = given instanceof RawJson && given.isNull;
  const merged = isCleared ? {} : { ...before.customMetadata, ...call.fields.custom_metadata };
  const kept = Object.fromEntries(Object.entries(merged).filter(([, value]) => value !== null));
  return { data: describe(changed(call.transaction, before, kept as JsonObject)) };
}

async function remove(options: NamespacePathOptions, call: DeleteCall): Promise<Response | undefined> {
  const { transaction, fields } = call;
  const { removal } = options;
  const found = findManaged(call);
  if (!found) return { warnings: ["requested namespace does not exist"] };
  if (!found.isClosing) {
    const below = await transaction.keys(namespaceKey(found.path), 2);
    if (below.length > 1) throwInvalid("unable to delete namespace containing child namespaces");
    removal.begin(transaction, found);
  }
  if (fields.force) removal.forceLeases(transaction, found);
  const left = fields.force ? undefined : await obstacle(options, call, found);
  return { data: { status: "in-progress" }, ...left };
}

/** Explains why a deleted namespace still exists: one of its leases is not revoked yet. */
async function obstacle(
  { removal }: NamespacePathOptions,
  { transaction, fields, request }: Pick<ReadCall, "transaction" | "fields" | "request">,
  namespace: NamespaceRecord,
): Promise<Pick<Response, "warnings">> {
  const left = await removal.findLeft(transaction, namespace);
  if (!left || (!namespace.isClosing && left.rejection === undefined)) return {};
  const path = withoutSlashes(fields.path ?? "");
  const reason = left.rejection ?? "the external system has not responded yet";
  const wayOut =
    "To discard such leases, although their credentials may remain valid: " +
    commandLine("vault delete", { namespace: request.namespacePath }, `sys/namespaces/${path}`, "force=true");
  return { warnings: [`The deletion is waiting for the lease ${left.id}: ${reason}. ${wayOut}`] };
}

function lockable(call: LockCall, action: "lock" | "unlock"): NamespaceRecord {
  return (
    find(call, `sys/namespaces/api-lock/${action}`) ??
    throwInvalid("namespace not found: the root namespace cannot be locked or unlocked")
  );
}

function lock(call: LockCall): Response {
  const found = lockable(call, "lock");
  if (found.unlockKeyHash !== undefined)
    throwInvalid(`namespace ${JSON.stringify(found.path)} is already locked`);
  const key = randomBase62(24);
  const unlockKeyHash = hashOfUnlockKey(key);
  call.transaction.write(namespaceRecord, namespaceKey(found.path), { ...found, unlockKeyHash });
  return { data: { unlock_key: key } };
}

/** A root token can omit the key, so that a lost key is not fatal. */
function unlock(call: LockCall): undefined {
  const { unlockKeyHash, ...open } = lockable(call, "unlock");
  if (unlockKeyHash === undefined) throwInvalid(`namespace ${JSON.stringify(open.path)} is not locked`);
  const { unlock_key: key = "" } = call.fields;
  const needsKey = !OMITTED_KEYS.includes(key) || call.caller?.isRoot !== true;
  if (needsKey && hashOfUnlockKey(key) !== unlockKeyHash) throwInvalid("incorrect unlock key");
  call.transaction.write(namespaceRecord, namespaceKey(open.path), open);
}
