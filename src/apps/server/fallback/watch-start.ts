// Judges a configuration by what happens after the start: the node must unseal, and be able to audit.
import type { Logger } from "#lib/base/logger.ts";
import type { RunningServer } from "../main/running-server.ts";
import { serves } from "../main/start-report.ts";
import { pause } from "../system-clock.ts";
import type { ConfigFallback } from "./config-fallback.ts";
import { needsSavedSeals } from "./seal-trial.ts";

const USES_SAVED =
  "the changed configuration failed, so this node uses its saved configuration: correct or roll back the change";
const WRONG_SEAL = "the changed seal does not unseal this node, but the previous one does";
const NO_AUDIT = "no audit device works with the new audit stanzas";
const KEY_CHECK_MS = 30_000;
/** Below the StatefulSet's `minReadySeconds`, so that a rollout stops at its canary. */
const AUDIT_TRIAL_MS = 6000;

/** Tells the fallback how the start ends. Never rejects. */
export async function watchStart(
  server: RunningServer,
  fallback: ConfigFallback,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const { reason } = fallback;
  if (reason !== undefined) logger.error(USES_SAVED, { reason });
  void saveOnceServing(server, fallback, logger, signal);
  setInterval(() => fallback.followKey(), KEY_CHECK_MS).unref();
  try {
    const saved = fallback.withOtherSeals();
    if (!saved || !(await needsSavedSeals(server, saved, { logger, signal }))) return;
    if (!fallback.noteFailure(WRONG_SEAL)) return;
    logger.error("stopping, to restart with the saved configuration", { reason: WRONG_SEAL });
    process.kill(process.pid, "SIGTERM");
  } catch (error) {
    logger.warn("cannot open the saved configuration's seal", { reason: (error as Error).message });
  }
}

async function saveOnceServing(
  { status }: RunningServer,
  fallback: ConfigFallback,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  if (!(await serves(status, signal))) return;
  if (fallback.triesAudit) await pause(AUDIT_TRIAL_MS, signal);
  if (signal.aborted) return;
  if (!fallback.triesAudit || status.get("auditBlocked") === 0) return fallback.noteServing();
  fallback.noteFailure(NO_AUDIT);
  logger.error("stopping, because this node could serve no request", { reason: NO_AUDIT });
  process.kill(process.pid, "SIGTERM");
}
