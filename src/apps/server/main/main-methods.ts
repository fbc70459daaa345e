// Handles the calls that request threads make to the main thread.
import { setTimeout as delay } from "node:timers/promises";
import type { RejectionLog } from "#cluster/membership/network/rejection-log.ts";
import { Barrier } from "#core/barrier/barrier.ts";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import type { LoginFailures } from "#core/lockout/login-failures.ts";
import type { CallHsm } from "#core/managed-keys/managed-keys.ts";
import { quorumMethods } from "#core/sealing/quorum/quorum-methods.ts";
import { QuorumOperations } from "#core/sealing/quorum/quorum-operations.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import type { Seal } from "#seals/seal.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { logTimeNow } from "#storage/shared/log-time.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import type { MainMethods } from "../links/main-messages.ts";
import type { MainObservability } from "../observability/threads/main-observability.ts";
import { systemClock } from "../system-clock.ts";
import type { SharedMemory } from "../threads/shared-memory.ts";
import type { ServerParts } from "./running-server.ts";

export interface MainMethodOptions {
  loginFailures: LoginFailures;
  observability: MainObservability;
  /** Rejected connections of all request threads. */
  rejections: RejectionLog;
  callHsm: CallHsm;
  stepDown: MainMethods["stepDown"];
}

/** The parts of the server that exist once its state is open. */
type OpenedServer = Pick<
  ServerParts,
  "sealManager" | "seal" | "cluster" | "quorum" | "joining" | "firstRecords" | "selfInit"
>;

export function mainMethods(server: OpenedServer, options: MainMethodOptions): MainMethods {
  const { loginFailures, observability, rejections, callHsm } = options;
  return {
    ...quorumMethods(() => server.quorum),
    collectReadings: () => observability.collect(),
    readConditions: (scope) => observability.readConditions(scope),
    responded: (tallies) => observability.responses.add(tallies),
    failingRequests: ({ nowMs, sinceMs }) => observability.responses.failing(nowMs, sinceMs),
    collectInFlight: () => observability.collectInFlight(),
    commandLine: () =>
      process.argv.map((word) => word.replace(/^(-+dev-root-token-id=).*/, "$1[redacted]")).join(" "),
    collectProfiles: (request) => observability.collectProfiles(request),
    callHsm: ({ library, question }) => callHsm(library, question),
    nodeRejected: (rejection) => rejections.rejected(rejection),
    isLoginLocked: (login) => loginFailures.isLocked(login),
    loginFailed: (login) => loginFailures.failed(login),
    loginSucceeded: (login) => loginFailures.succeeded(login),
    unlockLogin: (login) => loginFailures.unlock(login),
    lockedLogins: () => loginFailures.locked(),
    progress: () => server.sealManager.progress,
    sealCondition: () => server.seal.condition,
    probeSeal: (wrappedRootKey) => server.seal.probe(wrappedRootKey),
    submitKey: async ({ key, use }) => {
      server.cluster.membership.requireMember();
      await server.joining.joinNow();
      return server.sealManager.submit(key, use);
    },
    resetUnseal: () => server.sealManager.reset(),
    seal: () => server.sealManager.seal(),
    stepDown: options.stepDown,
    rootKeyLost: () => server.cluster.rootKeyLost(),
    join: (target) => server.joining.join(target),
    pledge: ({ pledge }) => server.cluster.membership.pledge(pledge),
    withdrawPledge: () => server.cluster.membership.withdrawPledge(),
    lead: (lineage) => server.cluster.membership.lead(lineage),
    sealJoinSecret: () => server.joining.sealJoinSecret(),
    prepareInit: ({ request }) => server.firstRecords.prepare(request),
    hasWrongStorage: () => server.cluster.served.mismatch !== undefined,
    selfInitVote: () => server.selfInit?.vote,
    requestSelfInit: async () => (await server.selfInit?.request()) ?? false,
    initialized: () => server.firstRecords.committed(),
  };
}

export interface QuorumDependencies {
  memory: SharedMemory;
  store: KvReader;
  seal: Seal | undefined;
  commit(proposal: SealedProposal): Promise<Outcome["kind"]>;
}

export function createQuorum({ memory, store, seal, commit }: QuorumDependencies): QuorumOperations {
  const keys = new KeyMemory(memory.keys);
  const status = new NodeStatus(memory.status);
  return new QuorumOperations({
    store,
    status,
    keys,
    barrier: new Barrier({ keys, status, store }),
    seal,
    commit,
    pause: (ms) => delay(ms),
    logTimeMs: () => logTimeNow(status, systemClock),
  });
}
