// Tracks whether nodes are initialized and unsealed: always the current node, and the others while a screen
// shows them. Unseal keys go to all of them.
import { useState } from "preact/hooks";
import { ApiError, apiPath, type Call, send } from "../../api/client.ts";
import { numberOf, textOf } from "../../api/json.ts";
import { allAddresses, currentAddress, leaveNode, updateNodes } from "../../api/nodes.ts";
import { dataAt, hasStatus } from "../../api/read.ts";
import { session } from "../../api/session.ts";
import { Store } from "../../state/store.ts";
import { useEvery } from "../../state/use-every.ts";
import { t } from "../../texts/texts.ts";

export interface NodeState {
  readonly isReachable: boolean;
  readonly isInitialized: boolean;
  readonly isSealed: boolean;
  readonly threshold: number;
  readonly shares: number;
  readonly entered: number;
  readonly hasAutoUnseal: boolean;
  readonly clusterName: string;
  readonly clusterId: string;
  readonly version: string;
  readonly storageType: string;
}

/** `undefined` until the node has responded once. */
export const nodeState = new Store<NodeState | undefined>(undefined);

/** A node that hangs is treated like one that is down. */
const TIMEOUT_MS = 2500;

/** @param at overrides the current node */
async function fetchState(at: Pick<Call, "address"> = {}): Promise<NodeState> {
  const data = await dataAt("sys/seal-status", { token: "", limitMs: TIMEOUT_MS, ...at });
  return {
    isReachable: true,
    isInitialized: data.initialized === true,
    isSealed: data.sealed === true,
    threshold: numberOf(data.t),
    shares: numberOf(data.n),
    entered: numberOf(data.progress),
    hasAutoUnseal: data.recovery_seal === true,
    clusterName: textOf(data.cluster_name),
    clusterId: textOf(data.cluster_id),
    version: textOf(data.coffer_version),
    storageType: textOf(data.storage_type),
  };
}

export async function checkNode(): Promise<void> {
  const address = currentAddress();
  try {
    const state = await fetchState();
    change(state);
    // Another node may respond to the next request.
    if (state.isSealed && session.value) leaveNode(address);
  } catch {
    if (nodeState.value) change({ ...nodeState.value, isReachable: false });
  }
}

function change(state: NodeState): void {
  if (JSON.stringify(state) !== JSON.stringify(nodeState.value)) nodeState.set(state);
}

const POLL_MS = 2000;
/** The state changes rarely. */
const REFRESH_MS = 10_000;

/** Runs while the web UI is open. */
export async function watchNode(): Promise<void> {
  let learnedAtMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    if (performance.now() - learnedAtMs >= REFRESH_MS) {
      learnedAtMs = performance.now();
      void updateNodes();
    }
    if (!document.hidden || !nodeState.value) await checkNode();
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

export interface ObservedNode {
  readonly address: string;
  /** `undefined` if it does not respond to this browser. */
  readonly state: NodeState | undefined;
  /** The node responds, but denies this origin, whose node has not joined the cluster yet. */
  readonly isClosed?: boolean | undefined;
}

async function observe(address: string): Promise<ObservedNode> {
  try {
    return { address, state: await fetchState({ address }) };
  } catch {
    return { address, state: undefined, isClosed: await isPublic(address) };
  }
}

/** Whether the node responds at all, even if the browser hides the response. */
async function isPublic(address: string): Promise<boolean> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    await fetch(`${address}${apiPath("sys/seal-status")}`, { mode: "no-cors", signal });
    return true;
  } catch {
    return false;
  }
}

/** Polled while a screen shows the nodes, which may unseal them while the user looks at something else. */
export function useAllNodes(pollMs = 1000): readonly ObservedNode[] {
  const [nodes, setNodes] = useState<readonly ObservedNode[]>([]);
  const look = async (): Promise<true> => {
    await updateNodes();
    setNodes(await Promise.all(allAddresses().map(observe)));
    return true;
  };
  useEvery(pollMs, look, true);
  return nodes;
}

/**
 * Sends an unseal key to every sealed node.
 * @returns false if they all had it already @throws Error if none of them accepts it
 */
export async function sendUnsealKey(nodes: readonly ObservedNode[], key: string): Promise<boolean> {
  if (nodes.every(({ state }) => !state)) throw new ApiError(0, "");
  const sealed = nodes.filter(({ state }) => state?.isSealed && state.isInitialized);
  const given = await Promise.allSettled(sealed.map(({ address }) => enterKey(address, key)));
  const accepted = given.filter((one) => one.status === "fulfilled");
  const rejection = given.find((one) => one.status === "rejected");
  if (rejection && accepted.length === 0) throw rejection.reason;
  return accepted.length === 0 || accepted.some(({ value }) => value);
}

/** @returns whether the key was new to the node */
async function enterKey(address: string, key: string): Promise<boolean> {
  const entered = async () => (await fetchState({ address }).catch(() => undefined))?.entered;
  const before = await entered();
  try {
    const call = { body: { key }, token: "", address, isQuiet: address !== "" };
    const { data } = await send({ method: "POST", path: "sys/unseal", ...call });
    return !before || data.progress !== before;
  } catch (error) {
    const isReset = hasStatus(error, 400) && before && (await entered()) === 0;
    throw isReset ? new Error(`${t.unsealAgain} (${error.message})`) : error;
  }
}

/**
 * Unseals the nodes of a new cluster. Other nodes can join only after the first one is unsealed, so this is
 * called repeatedly until all are unsealed.
 */
export async function sendUnsealKeys(nodes: readonly ObservedNode[], keys: readonly string[]): Promise<void> {
  const ready = nodes.filter(({ state }) => state?.isSealed && state.isInitialized);
  await Promise.allSettled(
    ready.map(async ({ address, state }) => {
      for (const key of keys.slice(0, state?.threshold)) {
        await send({ method: "POST", path: "sys/unseal", body: { key }, token: "", address, isQuiet: true });
      }
    }),
  );
}
