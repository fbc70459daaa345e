// Gives the plugin host access to the mounts.
import { oldestVersion } from "#core/sealing/seal-records.ts";
import { type MountEntry, pathFromRoot, storedAt } from "#core/state/mount-entry.ts";
import type { RegisteredPlugin } from "#core/state/plugin-registration.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { HostedMount, PluginHostOptions } from "#plugins/host/plugin-host.ts";
import type { MountId } from "#plugins/mount/plugin-port.ts";
import { type HostedMountsInput, hostedServices } from "./hosted-services.ts";

type Hosted = Pick<
  PluginHostOptions,
  "mounts" | "find" | "programOf" | "databaseOf" | "servicesOf" | "started" | "holdReason" | "dataId"
>;

export function hostedMounts({ thread, parts, cluster }: HostedMountsInput): Hosted {
  const { cache, transactor } = thread;
  const { mounts, plugins, effectServices } = parts;
  let listed: Promise<readonly HostedMount[]> | undefined;
  cache.onChange("mount", () => {
    listed = undefined;
  });
  const entryOf = ({ namespace, accessor }: MountId, within?: Transaction): MountEntry | undefined => {
    const transaction = within ?? new Transaction({ ...thread, nowMs: thread.logTimeMs() });
    return mounts.byAccessor(transaction, namespace, accessor);
  };
  const list = async (): Promise<readonly HostedMount[]> => {
    const { result } = await transactor.run((transaction) => mounts.ofPlugins(transaction));
    return result.map(hostedMount);
  };
  return {
    mounts() {
      cache.refresh();
      listed ??= list().catch((error) => {
        listed = undefined;
        throw error;
      });
      return listed;
    },
    find(id) {
      cache.refresh();
      const entry = entryOf(id);
      return entry && hostedMount(entry);
    },
    programOf: (mount) => {
      const { kind, name } = mount;
      return plugins.require({ type: kind, name, version: entryOf(mount)?.plugin?.version ?? "" });
    },
    databaseOf: (name, version) => plugins.require({ type: "database", name, version }),
    dataId: () => oldestVersion(thread.store),
    holdReason: () => effectServices.effectsOwner.holdReason(),
    async started(mount, { version, sha256 }, { open, sudo, version: own }) {
      await transactor.run((transaction) => {
        const entry = entryOf(mount, transaction);
        if (!entry?.plugin) return;
        const found = { running: { version: version || own, sha256 }, paths: { open, sudo } };
        const { running, paths } = entry.plugin;
        if (JSON.stringify(found) === JSON.stringify({ running, paths })) return;
        mounts.change(transaction, mount.namespace, { ...entry, plugin: { ...entry.plugin, ...found } });
      });
    },
    servicesOf: hostedServices({ thread, parts, cluster }, entryOf),
  };
}

/** The registered plugins, once after each change of them. */
export function changedPlugins({ thread, parts }: Pick<HostedMountsInput, "thread" | "parts">) {
  const { cache, barrier } = thread;
  let isChanged = true;
  cache.onChange("plugin", () => {
    isChanged = true;
  });
  return async (): Promise<readonly RegisteredPlugin[] | undefined> => {
    if (barrier.isSealed) return undefined;
    cache.refresh();
    if (!isChanged) return undefined;
    isChanged = false;
    return parts.plugins.all(new Transaction({ ...thread, nowMs: thread.logTimeMs() }));
  };
}

function hostedMount(entry: MountEntry): HostedMount {
  const { uuid, accessor, kind, type, options, plugin, isClosing } = entry;
  return {
    namespace: storedAt(entry).namespace,
    uuid,
    backendUuid: plugin?.backendUuid || uuid,
    accessor,
    kind,
    name: type,
    path: pathFromRoot(entry),
    options: options ?? {},
    reloadId: plugin?.reloadId ?? "",
    isClosing: isClosing === true,
  };
}
