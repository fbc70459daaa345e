// What an idle node costs: CPU time with many namespaces, and memory after a load.
import { setTimeout as delay } from "node:timers/promises";
import { prepareTransit, requestOf } from "../beside/beside-requests.ts";
import { fillKv } from "../kv/fill-kv.ts";
import { warmUp } from "../load/warm-up.ts";
import { processMicros, rssAnonMiB } from "../process/usage.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import type { Row } from "../report/report.ts";
import { addNamespaces } from "./add-namespaces.ts";

const KEYS = 1000;

export async function idleWithNamespaces(
  full: VaultCluster,
  empty: VaultCluster,
  { namespaces, seconds }: { readonly namespaces: number; readonly seconds: number },
): Promise<Row> {
  using root = full.root;
  await addNamespaces(root, namespaces);
  // Compaction and garbage collection after the writes are not idle costs.
  await delay(seconds * 1000);
  const percentOf = async ({ pids }: VaultCluster): Promise<number> => {
    const before = processMicros(pids);
    await delay(seconds * 1000);
    return (processMicros(pids) - before) / seconds / 10_000;
  };
  const [percent, emptyPercent] = await Promise.all([percentOf(full), percentOf(empty)]);
  return {
    name: `idle CPU with ${namespaces} namespaces, relative to none`,
    figures: { ratio: percent / emptyPercent, percent, emptyPercent },
  };
}

export async function memoryAfterLoad(
  node: VaultCluster,
  { responses, seconds }: { readonly responses: number; readonly seconds: number },
): Promise<Row> {
  const { target, token } = node;
  const memory = (): number => Math.max(...node.pids.map(rssAnonMiB));
  using root = node.root;
  await prepareTransit(root);
  const startMiB = memory();
  await fillKv({ target, token, keys: KEYS });
  for (const row of ["token create", "kv2 write", "kv2 read", "transit encrypt"] as const)
    await warmUp({ target, request: requestOf(row, token), keys: KEYS }, responses);
  const loadedMiB = memory();
  await delay(seconds * 1000);
  const restedMiB = memory();
  return {
    name: `memory ${seconds} s after a load, relative to the start`,
    figures: { ratio: restedMiB / startMiB, startMiB, loadedMiB, restedMiB },
  };
}
