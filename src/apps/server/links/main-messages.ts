// The calls between request threads and the main thread.
import type { JoinTarget, SelfInitVote } from "#cluster/membership/joining/join-target.ts";
import type { Rejection } from "#cluster/membership/network/rejection-log.ts";
import type { NewLineage } from "#cluster/membership/own-membership.ts";
import type { FailureVerdict, LockedNames, LoginName } from "#core/lockout/failure-counters.ts";
import type { LockoutRule } from "#core/lockout/lockout-rule.ts";
import type { InitRequest } from "#core/sealing/init-request.ts";
import type { Initialization } from "#core/sealing/initialize.ts";
import type { SealedJoinSecret } from "#core/sealing/join-secrets.ts";
import type { SealCondition } from "#core/sealing/node-port.ts";
import type { QuorumMethods } from "#core/sealing/quorum/quorum-methods.ts";
import type { KeyUse, UnsealProgress } from "#core/sealing/seal-manager.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import type { SiteRootKey } from "#core/sealing/site-root-key.ts";
import type { OwnReport } from "#core/verification/conditions/cluster-report.ts";
import type { ConditionScope } from "#core/verification/conditions/condition.ts";
import type { FailingRequests, Tally } from "#core/verification/conditions/request-rules.ts";
import type { HsmRequest, OperationName, ResponseOf } from "#integrations/pkcs11/token-work.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { LogLevel } from "#lib/base/logger.ts";
import type { TlsOptions } from "#lib/http/tls-options.ts";
import type { Reading } from "#lib/metrics/reading.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { ServedListener } from "../listener-certificates/served-listener.ts";
import type { AuditSettings } from "../main/node-settings.ts";
import type { NamedProfile } from "../observability/profiling/pprof.ts";
import type { ProfileRequest, ThreadProfile } from "../observability/profiling/take-profile.ts";
import type { CollectedReadings } from "../observability/threads/meter-collector.ts";
import type { ConfirmationHistory } from "../request/forwarding/confirmed-state.ts";

/** Handled by the main thread, which owns the node's own state: sealing, lockouts, metrics. */
export type MainMethods = QuorumMethods & {
  progress(): UnsealProgress;
  sealCondition(): SealCondition;
  probeSeal(wrappedRootKey: Uint8Array): Promise<string | undefined>;
  submitKey(argument: { key: string; use: KeyUse }): Promise<void>;
  resetUnseal(): void;
  seal(): Promise<void>;
  /** Transfers leadership once the external calls of all request threads have finished. */
  stepDown(argument: { to: number | undefined }): Promise<void>;
  /** A request thread cannot follow a new root key. The node is sealed if no thread can. */
  rootKeyLost(): Promise<void>;
  /** Creates a cluster and its first records. */
  prepareInit(argument: { request: InitRequest }): Promise<Initialization>;
  /** Whether the storage lacks the cluster that this node has served. */
  hasWrongStorage(): boolean;
  selfInitVote(): SelfInitVote | undefined;
  requestSelfInit(): Promise<boolean>;
  join(target: JoinTarget): Promise<boolean>;
  /** This node's DR failover steps (cluster/membership/own-membership.ts). */
  pledge(argument: { pledge: string }): Promise<Lineage | undefined>;
  withdrawPledge(): Promise<void>;
  lead(lineage: NewLineage): Promise<void>;
  /** The secret that a node needs to join, encrypted with the configured seal. */
  sealJoinSecret(): Promise<SealedJoinSecret>;
  /** The first records of the cluster are committed. */
  initialized(): Promise<void>;
  isLoginLocked(login: LoginName): boolean;
  /** A request thread rejected a connection to the cluster port. */
  nodeRejected(rejection: Rejection): void;
  loginFailed(login: LoginName & { rule: LockoutRule }): FailureVerdict;
  /** @returns false if the name was locked meanwhile */
  loginSucceeded(login: LoginName): boolean;
  unlockLogin(login: LoginName): void;
  lockedLogins(): LockedNames[];
  /** The metrics of all threads. */
  collectReadings(): Promise<CollectedReadings>;
  /** The list of the first request thread. */
  readConditions(scope: ConditionScope): Promise<OwnReport>;
  /** A request thread's call to an external system has ended. */
  responded(tallies: readonly Tally[]): void;
  failingRequests(times: { nowMs: number; sinceMs: number }): FailingRequests;
  /** The requests that all threads are serving, by id. */
  collectInFlight(): Promise<JsonObject>;
  /** Worker threads cannot read it. */
  commandLine(): string;
  /** Calls an HSM. @param library its name in the configuration */
  callHsm(asked: { library: string; question: HsmRequest }): Promise<ResponseOf<OperationName>>;
  /** Profiles of threads, taken at the same time. */
  collectProfiles(request: ProfileRequest): Promise<NamedProfile[]>;
};

export type GrowthMethods = {
  /** The caller limits the node. @param running the number of threads while it measured that */
  needThreads(argument: { running: number }): void;
};

/** What a later request thread can learn only from one that has run since the start. */
interface Inheritance {
  readonly servedTls: ReadonlyMap<string, TlsOptions>;
  readonly confirmations: ConfirmationHistory;
}

/** Handled by each request thread. */
export type RequestMethods = {
  /** The barrier is being sealed: drops everything decrypted. */
  sealed(): void;
  inheritance(): Inheritance;
  inherit(argument: Inheritance): Promise<void>;
  listen(): Promise<number[]>;
  /** Further threads listen: asks busy clients and other members to reconnect. */
  rebalance(): void;
  /** Takes this thread's share of the caches, and calls `needThreads` when `running` are too few. */
  threadsChanged(argument: { running: number }): void;
  /** Stores the first records of a cluster. */
  commitInit(argument: Initialization): Promise<void>;
  /** Stores records that the main thread has wrapped or encrypted. */
  commitSealed(argument: SealedProposal): Promise<Outcome["kind"]>;
  storeSiteRootKey(argument: SiteRootKey): Promise<void>;
  /** SIGHUP: applies the reloadable settings. @returns what could not be applied */
  reload(argument: {
    listeners: readonly ServedListener[];
    requestsLevel: LogLevel | undefined;
    configuration: JsonObject;
    audit: AuditSettings;
  }): readonly string[];
  /** Reads the node's credentials again. */
  credentialsChanged(): Promise<void>;
  readMeter(): Promise<Reading>;
  readConditions(scope: ConditionScope): Promise<OwnReport>;
  describeInFlight(): JsonObject;
  takeProfile(request: ProfileRequest): Promise<ThreadProfile>;
  /** See core/pipeline/handover-gate.ts. */
  closeHandoverGate(): Promise<void>;
  openHandoverGate(): void;
  drain(argument: { deadlineMs: number }): Promise<void>;
};
