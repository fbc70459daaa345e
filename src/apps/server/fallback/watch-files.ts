// Reports what a restart would do. Returns a pod to its configuration files if it runs on its saved copy, or
// has never been able to serve.
import type { Logger } from "#lib/base/logger.ts";
import type { RunningServer } from "../main/running-server.ts";
import { serves } from "../main/start-report.ts";
import { pause, systemClock } from "../system-clock.ts";
import type { ConfigFallback } from "./config-fallback.ts";
import { predictStart } from "./next-start.ts";
import { mayRestart, TURN_MS } from "./restart-turn.ts";

const USES_SAVED =
  "the changed configuration failed, so this node uses its saved configuration and is not ready: correct or roll back the change";
/** The kubelet delays restarts until a container has run for 10 minutes. */
const RETRY_MS = 900_000;

/** Never rejects. */
export async function watchFiles(
  { status, cluster, seal }: RunningServer,
  fallback: ConfigFallback,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  if (fallback.reason !== undefined) logger.error(USES_SAVED, { reason: fallback.reason });
  void serves(status, signal).then((isServing) => isServing && fallback.noteServing());
  const retryAtMs = systemClock.monotonicMs() + (fallback.failures > 1 ? RETRY_MS : 0);
  for (;;) {
    await pause(TURN_MS - (systemClock.wallMs() % TURN_MS), signal);
    if (signal.aborted) return;
    const { fault, isUncertain } = await predictStart(seal, fallback);
    seal.noteStartFault(fault);
    if (!fallback.isEnabled) continue;
    fallback.followKey();
    // A ready pod only reports this, because its rollout must restart it.
    status.set("hasChangedFiles", fallback.hasChangedFiles() ? 1 + Number(isUncertain === true) : 0);
    if (fallback.reason === undefined && status.get("awaitsFirstAudit") === 0) continue;
    const files = fallback.compareFiles();
    status.set("usesSavedConfig", Number(fallback.reason !== undefined));
    const isDue = files === "changed" || (files === "failed" && systemClock.monotonicMs() >= retryAtMs);
    if (!isDue || fallback.loaded.config?.seal.type === "shamir") continue;
    const voters = await cluster.voters().catch(() => undefined);
    if (!voters || !mayRestart(voters, systemClock.wallMs())) continue;
    logger.warn("stopping, to restart with the configuration files", { files });
    process.kill(process.pid, "SIGTERM");
  }
}
