// The listeners that the KMIP mounts of all namespaces ask for, and which of them gets a contested port.
import type { PortRange } from "#config/kmip-ports.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import { UsedPorts } from "#engines/kmip/listeners/shared-ports.ts";
import { type ListenerSpec, listenerSpecs } from "#engines/kmip/listeners/wanted-listeners.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type LocalMountDependencies, localMountData } from "../local-mount-data.ts";
import { mayListen } from "./node-ports.ts";

export interface MountListener {
  readonly entry: MountEntry;
  readonly wanted: ListenerSpec;
}

export async function listenersOf(
  thread: LocalMountDependencies,
  entries: readonly MountEntry[],
): Promise<MountListener[]> {
  const all: MountListener[] = [];
  for (const entry of entries)
    for (const wanted of await listenerSpecs(localMountData(thread, entry).cachedStorage))
      all.push({ entry, wanted });
  return all;
}

interface LiveMounts {
  readonly thread: LocalMountDependencies;
  readonly mounts: Pick<Mounts, "ofType">;
  readonly namespacePorts: readonly PortRange[];
}

/** Addresses of the permitted listeners of all mounts except `own`. */
export async function otherListeners(
  { thread, mounts, namespacePorts }: LiveMounts,
  own: MountEntry,
): Promise<string[]> {
  const entries = await mounts.ofType(new Transaction({ ...thread, nowMs: thread.logTimeMs() }), "kmip");
  const others = await listenersOf(
    thread,
    entries.filter(({ uuid }) => uuid !== own.uuid),
  );
  return others.flatMap(({ entry, wanted: { address } }) =>
    mayListen(namespacePorts, entry, address) ? [address] : [],
  );
}

/** For a mount that is recovered with its listeners. @throws VaultError */
export async function requireFreePorts(
  live: LiveMounts,
  snapshot: LocalMountDependencies,
  entry: MountEntry,
): Promise<void> {
  const listeners = await listenersOf(snapshot, [entry]);
  const taken = new UsedPorts(await otherListeners(live, entry));
  const clash = listeners.find(({ wanted }) => taken.isShared(wanted.address));
  if (clash)
    throwInvalid(
      `the mount listens on ${clash.wanted.address}, but another KMIP listener now uses this port`,
    );
}

/**
 * Writes reject a contested port, but concurrent writes and data of earlier versions can still contain one.
 * The outer namespace wins, and all nodes decide alike.
 */
export function assignPorts(all: readonly MountListener[]): {
  granted: MountListener[];
  denied: MountListener[];
} {
  const depth = ({ entry }: MountListener): number => (entry.namespacePath ?? "").split("/").length;
  const granted: MountListener[] = [];
  const denied: MountListener[] = [];
  const used = new UsedPorts();
  const addresses = new Set<string>();
  for (const one of all.toSorted((a, b) => depth(a) - depth(b))) {
    const { address } = one.wanted;
    // One mount may name the same port on each of its nodes.
    if (addresses.has(address) || used.isShared(address, one.entry.uuid)) {
      denied.push(one);
      continue;
    }
    granted.push(one);
    addresses.add(address);
    used.add(address, one.entry.uuid);
  }
  return { granted, denied };
}
