// Services of the server for the plugins of its mounts.

import { type Entity, entityKey, entityRecord, withEnabledAliases } from "#core/identity/entity.ts";
import { groupKey, groupRecord, groupsAbove } from "#core/identity/group.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { PasswordPolicies } from "#core/policies/passwords/password-policies.ts";
import { eventNamespace } from "#core/state/event-record.ts";
import { jobRecord } from "#core/state/job-record.ts";
import { type MountEntry, mountKey, storedAt } from "#core/state/mount-entry.ts";
import { mountRemovalKey } from "#core/state/mount-removal-job.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { ResponseWrapping } from "#core/wrapping/response-wrapping.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { PluginHostOptions } from "#plugins/host/plugin-host.ts";
import {
  type MountServices,
  type PluginEvent,
  type PluginStorage,
  READ_ONLY,
  type WrappedData,
  type WrappingRequest,
} from "#plugins/mount/mount-services.ts";
import { type MountId, PLUGIN_DATA, PLUGIN_ROTATIONS } from "#plugins/mount/plugin-port.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { ServerServices } from "../server-services.ts";

export interface HostedMountsInput {
  readonly thread: CoreResources;
  readonly parts: Pick<
    ServerServices,
    "mounts" | "plugins" | "effectServices" | "wrapping" | "identityTokens"
  >;
  cluster(): { readonly name: string; readonly id: string };
}

/** @param entryOf the mount, if it still exists */
export function hostedServices(
  { thread, parts, cluster }: HostedMountsInput,
  entryOf: (mount: MountId) => MountEntry | undefined,
): PluginHostOptions["servicesOf"] {
  const { cache, transactor, clock } = thread;
  const { mounts, wrapping, identityTokens } = parts;
  const passwords = new PasswordPolicies({ cache, random: secureRandom });
  return (mount) => ({
    storage: pluginStorage(thread, mounts, mount),
    rotations: pluginStorage(thread, mounts, mount, PLUGIN_ROTATIONS),
    wallMs: () => clock.wallMs(),
    limits() {
      const entry = entryOf(mount);
      return entry ? mounts.limitsOf(entry) : thread.systemLimits;
    },
    isClosing: () => entryOf(mount)?.isClosing === true,
    makePassword: (policy) => passwords.makePassword(mount.namespace, policy),
    emitEvent(event) {
      const entry = entryOf(mount);
      // A plugin does not wait for subscribers.
      if (entry) void emitEventOf(transactor, entry, event).catch(() => {});
    },
    wrap(wanted) {
      const entry = entryOf(mount);
      return entry
        ? wrapForPlugin(thread, wrapping.wrapping, entry, wanted)
        : Promise.reject(new Error(GONE));
    },
    identityToken(wanted) {
      const entry = entryOf(mount);
      return entry ? identityTokens(entry, wanted) : Promise.reject(new Error(GONE));
    },
    cluster,
    ...pluginIdentities(cache, mount.namespace),
  });
}

const GONE = "the mount no longer exists";

/** Events need a write, and a plugin has already committed its own when it sends an event. */
async function emitEventOf(
  transactor: CoreResources["transactor"],
  mount: MountEntry,
  { type, dataPath, metadata }: PluginEvent,
): Promise<void> {
  await transactor.run((transaction) => {
    const path = mount.path + dataPath;
    const note = { type, namespace: eventNamespace(mount), mount, dataPath: path };
    transaction.emitEvent({ ...note, metadata: { ...metadata, data_path: path } });
    transaction.write(eventRecord, LAST_EVENT, { atMs: transaction.nowMs });
  });
}

const eventRecord = jsonRecord<{ atMs: number }>("plugin-event", 1);
const LAST_EVENT = clusterKey("guard", "plugin-event");

/** @param namespace the mount's; its plugin sees no identities of other namespaces */
function pluginIdentities(
  cache: StateCache,
  namespace: string,
): Pick<MountServices, "entityOf" | "groupsOf"> {
  const find = (id: string): Entity | undefined => {
    const entity = cache.read(entityRecord, entityKey(namespace, id)).value;
    return (
      entity && withEnabledAliases(entity, (uuid) => !!cache.read(jobRecord, mountRemovalKey(uuid)).value)
    );
  };
  return {
    entityOf(id) {
      const entity = find(id);
      return (
        entity && {
          ID: entity.id,
          name: entity.name,
          metadata: { ...entity.metadata },
          disabled: entity.isDisabled,
          aliases: entity.aliases.map((alias) => ({
            ID: alias.id,
            name: alias.name,
            mountAccessor: alias.mountAccessor,
            metadata: { ...alias.metadata },
            customMetadata: { ...alias.customMetadata },
          })),
        }
      );
    },
    groupsOf(id) {
      const entity = find(id);
      if (!entity) return [];
      const { direct, inherited } = groupsAbove(
        entity,
        (group) => cache.read(groupRecord, groupKey(namespace, group)).value,
      );
      return [...direct, ...inherited].map((group) => ({
        ID: group.id,
        name: group.name,
        metadata: { ...group.metadata },
      }));
    },
  };
}

/** The node does not lead any more, or is sealed. */
const LOST = new Set(["standby", "sealed"]);

/**
 * Each write is a separate commit: a plugin records what it is about to do on an external system, and that
 * record must be durable first. The plugin protocol does not say which request causes a write, so the list of
 * lost writes names the mount and the storage key.
 */
function pluginStorage(
  thread: CoreResources,
  mounts: Mounts,
  { namespace, uuid, accessor }: MountId & { readonly uuid: string },
  folder: typeof PLUGIN_DATA | typeof PLUGIN_ROTATIONS = PLUGIN_DATA,
): PluginStorage {
  const viewIn = (transaction: Transaction): StorageView =>
    viewsOfMount(transaction, { namespace, uuid }).storage.below(folder);
  const reading = (): StorageView => viewIn(new Transaction({ ...thread, nowMs: thread.logTimeMs() }));
  const write = async (
    operation: string,
    key: string,
    change: (view: StorageView) => void,
  ): Promise<void> => {
    try {
      await thread.transactor.run((transaction) => {
        const entry = mounts.byAccessor(transaction, namespace, accessor);
        if (entry?.uuid !== uuid) throw new Error(GONE);
        transaction.requireUnchanged(mountKey(namespace, entry.path));
        transaction.note?.attribute({
          request: { path: entry.path, namespacePath: entry.namespacePath ?? "", operation },
          targets: [{ type: "storage_key", id: key }],
        });
        change(viewIn(transaction));
      });
    } catch (error) {
      throw error instanceof VaultError && LOST.has(error.code) ? new Error(READ_ONLY) : error;
    }
  };
  return {
    get: (key) => reading().get(key),
    list: (prefix) => reading().list(prefix),
    put: (key, value) => write("plugin-write", key, (view) => view.put(key, value)),
    delete: (key) =>
      write("plugin-delete", key, (view) => {
        if (view.has(key)) view.delete(key);
      }),
  };
}

/** Responses that a plugin wraps appear as if a client had wrapped them at this path. */
const CREATION_PATH = "sys/wrapping/wrap";

async function wrapForPlugin(
  { transactor }: Pick<CoreResources, "transactor">,
  wrapping: ResponseWrapping,
  mount: MountEntry,
  { data, ttlSeconds, isSigned }: WrappingRequest,
): Promise<WrappedData> {
  if (ttlSeconds < 1) throwInvalid("wrapped data must have a TTL of at least one second");
  const format = isSigned ? "jwt" : undefined;
  const request = {
    namespace: storedAt(mount).namespace,
    namespacePath: mount.namespacePath ?? "",
    path: mount.path,
    wrapTtlSeconds: ttlSeconds,
    headers: { get: () => format, names: () => [] },
  };
  const outcome = {
    requestId: randomUuid(),
    operation: "update",
    response: { rawData: new RawJson(data), wrap: { ttlSeconds, creationPath: CREATION_PATH } },
    warnings: [],
    mountType: mount.type,
  };
  const { result } = await transactor.run(
    (transaction) => wrapping.wrap(transaction, outcome, request, undefined),
    { request: { ...request, operation: "wrap" } },
  );
  return result.wrap ?? throwInvalid("there is no data to wrap");
}
