// The audit devices of one request thread: their files, standard output and syslog, and the watch over them.
import { AuditBroker } from "#core/audit/audit-broker.ts";
import type { AuditMeter, Scheduler } from "#core/audit/audit-device.ts";
import { AuditPathRules } from "#core/audit/audit-path-policy.ts";
import { DescriptorSink } from "#core/audit/devices/descriptor-sink.ts";
import { DeviceFactory } from "#core/audit/devices/device-factory.ts";
import { NODE_AUDIT_FILES } from "#core/audit/devices/torn-line.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { VAULT_VERSION } from "#lib/base/version.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import { openSyslog } from "../syslog/syslog-link.ts";

const scheduler: Scheduler = {
  atEndOfTurn: (run) => {
    setImmediate(run);
  },
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

const STDOUT = 1;
const STDERR = 2;

export function createAuditBroker(
  thread: CoreResources,
  data: RequestThreadData,
  meter: AuditMeter,
): AuditBroker {
  const { cache, clock, logger, monotonicMs } = thread;
  const policy = new AuditPathRules({
    forbidden: data.forbiddenAuditFolders,
    configuration: data.configFolders,
    files: NODE_AUDIT_FILES,
  });
  // A worker's process.stdout goes through the main thread. Writing to the descriptor does not wait for it.
  const stdout = new DescriptorSink(STDOUT, scheduler, data.memory.stdoutTurns);
  const auditLogger = logger.named("audit");
  return new AuditBroker({
    cache,
    factory: new DeviceFactory({
      files: NODE_AUDIT_FILES,
      stdout,
      stderr: new DescriptorSink(STDERR, scheduler, data.memory.stderrTurns),
      openSyslog: (target) => openSyslog(target, logger),
      scheduler,
      policy,
      clock,
      rotationLock: data.memory.auditRotationLock,
      monotonicMs,
      logger: auditLogger,
    }),
    logger: auditLogger,
    clock,
    scheduler,
    meter,
    declared: data.audit.declared,
    engineVersion: `v${VAULT_VERSION}+builtin.vault`,
  });
}

export interface AuditWatchOptions {
  readonly thread: Pick<CoreResources, "status" | "barrier" | "cache" | "logger">;
  readonly audit: AuditBroker;
}

/** Whether this thread can audit. The first success makes a pod ready. @throws VaultError sealed */
export async function tryAudit(thread: AuditWatchOptions["thread"], audit: AuditBroker): Promise<boolean> {
  thread.cache.refresh();
  const works = !(await audit.isBlocked());
  if (works) thread.status.set("awaitsFirstAudit", 0);
  return works;
}

const CHECK_INTERVAL_MS = 250;

/**
 * Tells the consensus thread whether this thread can write audit entries. A leader that cannot rejects all
 * requests, so another node should lead.
 */
export class AuditWatch {
  readonly #options: AuditWatchOptions;
  readonly #stop: () => void;
  #isBlocked = false;
  #isLooking = false;
  #reportedMismatch: string | undefined;

  constructor(options: AuditWatchOptions) {
    this.#options = options;
    this.#stop = alignedInterval(CHECK_INTERVAL_MS, () => void this.#check());
  }

  close(): void {
    this.#stop();
  }

  async #check(): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    const isBlocked = await this.#findsBlocked();
    this.#isLooking = false;
    if (isBlocked === this.#isBlocked) return;
    this.#isBlocked = isBlocked;
    this.#options.thread.status.add("auditBlocked", isBlocked ? 1 : -1);
  }

  #reportMismatch(): void {
    const { thread, audit } = this.#options;
    const mismatch = thread.status.openLeaderTerm === undefined ? audit.mismatch : undefined;
    const text = JSON.stringify(mismatch);
    if (text === this.#reportedMismatch) return;
    this.#reportedMismatch = text;
    if (!mismatch) return;
    thread.logger.warn(
      "the audit blocks of this node differ from the active node's; while one is missing, it serves only node-local paths",
      { missing: mismatch.missing.join(", "), extra: mismatch.extra.join(", ") },
    );
  }

  async #findsBlocked(): Promise<boolean> {
    const { thread, audit } = this.#options;
    if (thread.barrier.isSealed) return false;
    try {
      const works = await tryAudit(thread, audit);
      this.#reportMismatch();
      return !works;
    } catch {
      // The node was sealed in the meantime, or requests report the same error.
      return false;
    }
  }
}
