// What the sealing paths need from their node: state that belongs to this node and is not replicated.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { SiteRole } from "#storage/shared/node-status.ts";
import type { ClusterIdentity } from "../state/cluster-record.ts";
import type { InitRequest } from "./init-request.ts";
import type { Initialization } from "./initialize.ts";
import type { KeyUse, UnsealProgress } from "./seal-manager.ts";
import type { SealConfig } from "./seal-records.ts";

export interface NodeFacts {
  /** The Vault version that clients branch on, without `+ent`. */
  vaultVersion: string;
  cofferVersion: string;
  buildDate: string;
  storageType: string;
  /** The configured seal's type, used before initialization. */
  sealType: string;
  unsealsItself: boolean;
  /** The configuration has an `initialize` block. */
  initializesItself: boolean;
  apiAddress: string;
  clusterAddress: string;
  /** Whether sys/internal/inspect is enabled (`introspection_endpoint`). */
  isInspectable: boolean;
}

export interface LeaderView {
  isSelf: boolean;
  /** "" while none is known. */
  apiAddress: string;
  clusterAddress: string;
  /** Whether this node can forward requests to it. */
  isReachable: boolean;
  /** Time since its last message; `undefined` for this node itself, and before the first message. */
  heardMsAgo: number | undefined;
  /** When this node became the leader; 0 if it does not lead. */
  activeSinceMs: number;
  committedIndex: number;
  appliedIndex: number;
}

export interface NodePort {
  readonly facts: NodeFacts;
  isSealed(): boolean;
  /** Undefined before initialization. */
  sealConfig(): SealConfig | undefined;
  /** The cluster has not yet run all declared requests. It reports itself as not initialized until then. */
  isSelfInitPending(): boolean;
  /** @returns false if this node initializes itself without a request @throws VaultError */
  requestSelfInit(): Promise<boolean>;
  /** Undefined while sealed. */
  cluster(): ClusterIdentity | undefined;
  leader(): LeaderView;
  wallMs(): number;
  progress(): Promise<UnsealProgress>;
  sealCondition(): Promise<SealCondition>;
  submitKey(key: string, use: KeyUse): Promise<void>;
  resetUnseal(): Promise<void>;
  seal(): Promise<void>;
  /** Creates the keys and the first records, without storing them. */
  prepareInit(request: InitRequest): Promise<Initialization>;
  /** Stores them; only the first of two initializations succeeds. @throws VaultError invalid_request */
  commitInit(initialization: Initialization): Promise<void>;
  removedFromCluster(): MaybePromise<boolean>;
  siteRole(): SiteRole;
  /** The node's site is partitioned, and may still serve reads for a while. */
  respondsWithoutLeader(): boolean;
  /** Another site was promoted, and this node does not follow it yet. */
  isReplaced(): boolean;
  /** Why this pod's configuration is not known to work, which must stop its rollout. */
  whyNotReady(): string | undefined;
  /** Briefly tries the audit devices if none has worked yet, so that a node is ready once it is unsealed. */
  tryFirstAudit(): Promise<void>;
}

/** The condition of the configured seals, as of their last use and the last health check. */
export interface SealCondition {
  readonly backends: readonly SealBackend[];
  /** Every seal has wrapped the root key with its newest key. */
  readonly hasWrappedAll: boolean;
  /** Why the configuration or its key files cannot unseal the node when it starts. */
  readonly startFault?: string | undefined;
}

export interface SealBackend {
  readonly name: string;
  /** How long it has been unreachable, or unable to decrypt the root key; `undefined`: it is healthy. */
  readonly failingForMs: number | undefined;
  /** Disabled: its keys are wrapped again by the other seals. */
  readonly isDisabled: boolean;
}

/** Whether this node's cluster is initialized, even before the node has joined it. */
export async function isClusterInitialized(
  node: Pick<NodePort, "sealConfig" | "progress" | "isSelfInitPending">,
): Promise<boolean> {
  const joining = node.sealConfig() ? undefined : (await node.progress()).joining;
  // The state may have arrived in the meantime.
  return (node.sealConfig() ?? joining) !== undefined && !node.isSelfInitPending();
}
