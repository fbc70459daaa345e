// `chaos`: tests a cluster's failover under load, and checks what clients were told.
import { addAbortListener } from "node:events";
import { ChaosError, UsageError } from "#apps/chaos/chaos-error.ts";
import { identifyProduct } from "#apps/chaos/cluster-watch.ts";
import type { Dependencies } from "#apps/chaos/local/local-target.ts";
import { buildReport, type Report } from "#apps/chaos/report/report.ts";
import { dataOf, RECOVERY_MS, Requester } from "#apps/chaos/requester.ts";
import { ChaosRun } from "#apps/chaos/run-chaos.ts";
import { requiredPolicy } from "#apps/chaos/scratch/required-policy.ts";
import type { Target } from "#apps/chaos/target.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { Progress } from "../../output/progress.ts";
import { checkFiles, printReport, sayProgress, writeFiles } from "./chaos-output.ts";
import { type ChaosCall, FLAGS, readSettings, type Settings } from "./chaos-settings.ts";
import { DEFAULT_DURATION_MS, remoteTarget } from "./remote-target.ts";

const EXIT_CODES: Readonly<Record<Report["verdict"], number>> = { passed: 0, inconclusive: 2, failed: 3 };
/** Verification reads back what the load wrote, which takes up to this share of the load's duration. */
const VERIFICATION_SHARE = 0.1;
/** Vault and OpenBao also delete the data one entry at a time, which takes as long as a load at this rate. */
const SLOW_CLEANUP_RATE = 100;

export const chaos = defineCommand({
  summary: "Test a cluster's failover under load",
  description: [
    "Runs clients against a cluster, records every request, and checks that nothing was lost or done twice. Reports each outage with its length. Works with Coffer, Vault and OpenBao.",
    "It injects no fault unless you add -fault, -fault-command or -local. Test data goes into a scratch namespace or mounts named coffer-chaos-*, which it deletes afterward. -output-policy prints the policy that the token needs.",
    "Exits with 0 if the run passed, 3 if a check failed or an outage exceeded -max-outage, 2 if it could not finish, and 1 for invalid flags.",
  ],
  examples: [
    ["Watch a cluster for five minutes while you break it:", "chaos -duration=5m -report=chaos.html"],
    ["Delete the leader's pod:", "chaos -fault-command='kubectl delete pod {leader}' -max-outage=2s"],
    ["Try every built-in fault on a temporary cluster:", "chaos -local"],
  ],
  flags: FLAGS,
  output: "format",
  run: (call) => runChaos(call),
});

/** @returns the exit code. @throws CliError */
export async function runChaos(call: ChaosCall, dependencies: Dependencies = {}): Promise<number> {
  const settings = readSettings(call);
  checkFiles(call);
  try {
    const { interrupted } = call.terminal;
    await using target = await openTarget(call, settings, { dependencies, interrupted });
    return await runAgainst(target, call, { ...settings, interrupted });
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    throw new CliError(error.message, error instanceof UsageError ? 1 : 2, error);
  }
}

interface Surroundings {
  readonly dependencies: Dependencies;
  readonly interrupted: AbortSignal;
}

async function openTarget(call: ChaosCall, settings: Settings, surroundings: Surroundings): Promise<Target> {
  const { local, fault: faultNames, port, "previous-release": previousRelease } = call.flags;
  if (!local) return await remoteTarget(call, settings);
  const { startLocalTarget } = await import("#apps/chaos/local/local-target.ts");
  const say = (line: string): void => sayProgress(call, line);
  return await startLocalTarget({ ...settings, ...surroundings, faultNames, port, previousRelease, say });
}

type RunSettings = Settings & Pick<Surroundings, "interrupted">;

async function runAgainst(target: Target, call: ChaosCall, settings: RunSettings): Promise<number> {
  const { endpoints, namespace } = target;
  const { rate, seed, maxOutageMs, interrupted } = settings;
  const unidentified = new Requester({ endpoints, namespace, isCoffer: false, perSecond: rate });
  const { isCoffer, description: product } = await preflight(
    call,
    interrupted,
    identifyProduct(unidentified),
  );
  const scratch = settings.scratch ?? (isCoffer ? "namespace" : "mount");
  if (call.shared["output-policy"]) {
    const stepsDown = call.flags.fault.length > 0;
    call.terminal.out(requiredPolicy({ kind: scratch, namespace, isCoffer, stepsDown }));
    return 0;
  }
  const requester = unidentified.with({ isCoffer });
  await preflight(call, interrupted, checkTokenTtl(requester, settings));
  const startedAt = new Date().toISOString().replace(/\.\d+/, "");
  const say = (line: string): void => sayProgress(call, line);
  const run = new ChaosRun({ ...settings, ...target, requester, scratch, say });
  const observed = await withProgress(call, run);
  const skippedFaults = target.skippedFaults?.(new Set(observed.faults.map(({ name }) => name))) ?? [];
  const addresses = endpoints.map(({ name }) => name);
  const report = buildReport(
    { product, addresses, startedAt, rate, seed, maxOutageMs, skippedFaults, isLocal: call.flags.local },
    observed,
  );
  if (report.verdict === "failed") target.keepLogs?.();
  await printReport(call, report);
  await writeFiles(call, report, observed.calls);
  return EXIT_CODES[report.verdict];
}

/** A check can wait a minute for the cluster. There is nothing to clean up yet, so Ctrl-C abandons it. */
async function preflight<T>(
  { terminal }: ChaosCall,
  interrupted: AbortSignal,
  check: Promise<T>,
): Promise<T> {
  const { promise: abandoned, reject } = Promise.withResolvers<never>();
  using _progress = new Progress(terminal, () => "Waiting for the cluster");
  using _listener = addAbortListener(interrupted, () =>
    reject(new ChaosError("interrupted before the load started")),
  );
  return await Promise.race([check, abandoned]);
}

async function withProgress({ terminal }: ChaosCall, run: ChaosRun): ReturnType<ChaosRun["run"]> {
  using _progress = new Progress(terminal, () => run.status);
  return await run.run();
}

/** A token that expires during the run could not clean up. One that may not look itself up is not checked. */
async function checkTokenTtl(
  requester: Requester,
  { durationMs = DEFAULT_DURATION_MS, rate, interrupted }: RunSettings,
): Promise<void> {
  const lookup = { method: "GET", path: "auth/token/lookup-self", interrupted };
  const { ttl } = dataOf(await requester.retry(lookup));
  const share = requester.isCoffer ? VERIFICATION_SHARE : Math.max(1, rate / SLOW_CLEANUP_RATE);
  const needed = Math.ceil((durationMs + durationMs * share + RECOVERY_MS) / 1000);
  if (typeof ttl === "number" && ttl > 0 && ttl < needed)
    throw new ChaosError(`the token expires in ${ttl} s, but the run and its cleanup need ${needed} s`);
}
