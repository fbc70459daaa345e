// The second half of self-initialization, a task of the leader: runs the declared requests, and revokes the
// root token. Progress is replicated, so any leader continues where its predecessor stopped.

import type { DeclaredRequest } from "#config/initialize/initialize.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { keyBackupKey, keyBackupRecord } from "#core/sealing/quorum/new-keys.ts";
import {
  type FinishedRequest,
  isSelfInitPending,
  SELF_INIT_KEY,
  type SelfInitProgress,
  selfInitRecord,
} from "#core/sealing/self-init-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { UNGUARDED, type WorkGuard } from "#core/state/work-guard.ts";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import { encodeBase64 } from "#lib/base/bytes.ts";
import { isMembers } from "#lib/base/json/merge-patch.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import {
  type EvaluatedRequest,
  evaluateRequest,
  type NodeInputs,
  sourcesOfRequest,
} from "./evaluate-request.ts";
import type { SendRequest } from "./send-request.ts";

export interface DeclaredRequestsOptions
  extends Pick<CoreResources, "transactor" | "store" | "pause" | "logger"> {
  /** `undefined`: this node has no `initialize` block. */
  readonly requests: readonly DeclaredRequest[] | undefined;
  readonly inputs: NodeInputs;
  readonly send: SendRequest;
}

const RETRY: Backoff = { firstMs: 250, maxMs: 30_000 };
/** These say nothing about the request, which may even have been committed. `allow_failure` skips none. */
const INTERRUPTIONS: ReadonlySet<ErrorCode> = new Set([
  "outcome_unknown",
  "not_executed",
  "standby",
  "no_leader",
  "sealed",
  "timed_out",
  "disk_full",
  "audit_failed",
]);

export class DeclaredRequests {
  readonly #options: DeclaredRequestsOptions;
  /** Names of the requests whose responses are used later. */
  readonly #referenced: ReadonlySet<string>;

  constructor(options: DeclaredRequestsOptions) {
    this.#options = options;
    const sources = (options.requests ?? []).flatMap(sourcesOfRequest);
    this.#referenced = new Set(sources.flatMap((source) => (source.kind === "response" ? source.of : [])));
  }

  /** Returns when self-initialization has finished, or on the signal. */
  async run(signal: AbortSignal, guard: WorkGuard = UNGUARDED): Promise<void> {
    const { store, pause, logger } = this.#options;
    for (let attempt = 0; !signal.aborted && isSelfInitPending(store); attempt++) {
      try {
        if (attempt === 0) await this.#logRecoveryKeys();
        await guard.round(() => this.#resume(signal), signal);
        return;
      } catch (error) {
        if (signal.aborted) return;
        const reason = (error as Error).message;
        logger.error("self-initialization failed, so the cluster is not ready; retrying", { reason });
      }
      await pause(backoffMs(attempt + 1, RETRY), signal);
    }
  }

  /** If the declared login does not work, the log is the only place to get them. They are PGP-encrypted. */
  async #logRecoveryKeys(): Promise<void> {
    const backup = await this.#read((transaction) =>
      transaction.read(keyBackupRecord, keyBackupKey("recovery")),
    );
    for (const [fingerprint, messages] of Object.entries(backup?.keys ?? {})) {
      for (const hex of messages) {
        const encrypted = Buffer.from(hex, "hex").toString("base64");
        this.#options.logger.info("PGP-encrypted recovery key", { fingerprint, encrypted });
      }
    }
  }

  async #resume(signal: AbortSignal): Promise<void> {
    const { transactor, logger } = this.#options;
    const progress = await this.#read((transaction) => transaction.read(selfInitRecord, SELF_INIT_KEY));
    if (!progress) return;
    const { rootToken, keepsRootToken } = progress;
    if (!progress.isRevoking) {
      await this.#runRequests(progress, signal);
      await this.#store({ ...progress, finished: [], isRevoking: true });
    }
    if (!keepsRootToken) await this.#revoke(rootToken);
    await transactor.run((transaction) => transaction.delete(SELF_INIT_KEY));
    logger.info(`self-initialization finished${keepsRootToken ? "" : ", and the root token is revoked"}`);
  }

  async #runRequests(stored: SelfInitProgress, signal: AbortSignal): Promise<void> {
    const { requests, inputs } = this.#options;
    if (!requests) throw new Error("this node has no initialize block: add the blocks, and restart it");
    const earlier = new Map<string, { request: JsonObject; response?: JsonObject }>();
    let progress = stored;
    for (const declared of requests) {
      const { name } = declared;
      signal.throwIfAborted();
      try {
        const request = evaluateRequest(declared, { ...inputs, earlier });
        progress = await this.#runOnce(name, request, progress);
        const { response } = progress.finished.find((found) => found.name === name) ?? {};
        const { operation, path, data } = request;
        earlier.set(name, { request: { operation, path, data }, ...(response && { response }) });
      } catch (error) {
        throw new Error(`request ${name}: ${(error as Error).message}`, { cause: error });
      }
    }
  }

  /** @returns the stored progress, which includes the request */
  async #runOnce(
    name: string,
    request: EvaluatedRequest,
    progress: SelfInitProgress,
  ): Promise<SelfInitProgress> {
    const { send, logger } = this.#options;
    const digest = digestOf(request);
    const isReferenced = this.#referenced.has(name);
    const known = progress.finished.find((found) => found.name === name && found.digest === digest);
    if (known && (known.response || !isReferenced)) return progress;
    const others = progress.finished.filter((found) => found.name !== name);
    const including = (entry: FinishedRequest): SelfInitProgress => ({
      ...progress,
      finished: [...others, entry],
    });
    let finished: FinishedRequest = { name, digest };
    try {
      const response = await send({ ...request, token: request.token ?? progress.rootToken }, (transaction) =>
        // In the request's own commit, so that a crash cannot make it run twice.
        transaction.write(selfInitRecord, SELF_INIT_KEY, including(finished)),
      );
      if (isReferenced) finished = { name, digest, response };
      for (const warning of warningsOf(request, response)) logger.warn(warning, { request: name });
    } catch (error) {
      if (!(error instanceof VaultError) || INTERRUPTIONS.has(error.code)) throw error;
      if (!request.allowsFailure) {
        // Some requests fail after their commit.
        await this.#store({ ...progress, finished: others });
        throw error;
      }
      logger.warn("a request with allow_failure failed", { request: name, reason: error.message });
    }
    await this.#store(including(finished));
    logger.info("ran a declared request", { request: name });
    return including(finished);
  }

  async #revoke(token: string): Promise<void> {
    try {
      await this.#options.send({ operation: "update", path: "auth/token/revoke-self", data: {}, token });
    } catch (error) {
      // An earlier attempt, or a declared request, has revoked it.
      if (!(error instanceof VaultError && error.code === "permission_denied")) throw error;
    }
  }

  async #read<T>(read: (transaction: Transaction) => T): Promise<T> {
    return (await this.#options.transactor.run(read)).result;
  }

  async #store(progress: SelfInitProgress): Promise<void> {
    await this.#options.transactor.run((transaction) =>
      transaction.write(selfInitRecord, SELF_INIT_KEY, progress),
    );
  }
}

function digestOf({ operation, path, token, data }: EvaluatedRequest): string {
  return encodeBase64(sha256(JSON.stringify([operation, path, token, data])));
}

function warningsOf(request: EvaluatedRequest, { warnings, auth, lease_id: leaseId }: JsonObject): string[] {
  const isOwned =
    request.token === undefined && (Boolean(leaseId) || (isMembers(auth) && auth.orphan === false));
  const revoked = "the token or lease from this request will be revoked with the root token";
  return [...(Array.isArray(warnings) ? warnings.map(String) : []), ...(isOwned ? [revoked] : [])];
}
