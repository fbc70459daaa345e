// `operator verify`: a running cluster checks its data and itself.
import { setTimeout as delay } from "node:timers/promises";
import type { Check, CheckStatus } from "#lib/base/check.ts";
import { type FlagSet, switchFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type JsonObject, objectOf } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { printValue } from "../../output/print.ts";
import { plainText } from "../../output/text.ts";
import { checkOfCondition, conditionsIfAllowed } from "./conditions.ts";
import { exitCodeOf, linesOf } from "./diagnose.ts";
import { timeoutFlag, waitLimit } from "./wait-limit.ts";

const PATH = "sys/verification";
const POLL_MS = 500;
/** The check itself reports damage, and the nodes that it could not reach. */
const OF_THE_CHECK: ReadonlySet<unknown> = new Set(["integrity-check-failed", "node-unchecked"]);

export const verify = defineCommand({
  summary: "Run an integrity check on a running cluster",
  description: [
    "Each node decrypts all of its data and checks it against the Raft log. The leader then compares the nodes' data, clocks, settings and versions, and compares leases with the accounts in external systems. The check also reports expiring certificates, low disk space, and missing audit devices or snapshots. Each finding includes a remedy.",
    "The check is safe at any time: it uses little CPU time and changes no secrets. If a mount works only with its previous password, the leader sets the current one again. The cluster also runs it once a day. A node that is unreachable or does not report in time is listed as not checked.",
    "The exit code is 0 without findings, 1 for failures, and 2 for warnings or a timeout. Missing recovery keys, an installation that does not verify reads, and the further conditions of operator health, which are listed last, do not affect it.",
  ],
  examples: [
    ["Check the cluster now:", "operator verify"],
    ["Show the results of the last check:", "operator verify -last"],
  ],
  flags: {
    last: switchFlag("Show the results of the last check instead of starting one."),
    timeout: timeoutFlag,
  },
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const what = "Error verifying the cluster";
    if (!call.flags.last) await call.write(what, PATH);
    const isOver = waitLimit(call.flags.timeout);
    let shown = "";
    for (;;) {
      const response = await call.read(what, PATH);
      const result = response?.data;
      if (!result)
        throw new CliError("The cluster has not been checked yet: run this command without -last.", 2);
      const waiting = listOf(result.waiting_for).map((node) => plainText(node));
      if (waiting.length === 0 || call.flags.last) return await show(call, result);
      if (isOver()) {
        call.warn(`Timed out waiting for ${waiting.join(", ")}. Run this command with -last later.`);
        return (await show(call, result)) || exitCodeOf("warn");
      }
      const progress = `Waiting for ${waiting.join(", ")}`;
      if (progress !== shown) call.warn(progress);
      shown = progress;
      await delay(POLL_MS);
    }
  },
});

async function show(call: Call<FlagSet>, result: JsonObject): Promise<number> {
  const status = result.status as CheckStatus;
  const conditions = await conditionsIfAllowed(await call.client());
  if (call.format !== "table") {
    await printValue(call, { ...result, conditions });
    return exitCodeOf(status);
  }
  for (const [node, counted] of Object.entries(objectOf(result.nodes)))
    if (isJsonObject(counted)) call.say(`${node}: ${plainText(counted.records ?? 0)} records were read`);
  for (const { mount, connection, leases, compared } of listOf(result.accounts).filter(isJsonObject)) {
    const [done, all] = [plainText(compared ?? 0), plainText(leases ?? 0)];
    if (all !== "0")
      call.say(
        `${plainText(mount ?? "")} ${plainText(connection ?? "")}: ${done} of ${all} accounts compared`,
      );
  }
  const findings = listOf(result.findings).filter(isJsonObject);
  const others = conditions.filter(
    ({ name }) => !OF_THE_CHECK.has(name) && !findings.some(({ condition }) => condition === name),
  );
  const checks = [...findings.map(checkOf), ...others.map(checkOfCondition)];
  if (checks.every((check) => check.status === "ok")) call.say("No problems found.");
  for (const check of checks) for (const line of linesOf(check, call.terminal, 0)) call.say(line);
  return exitCodeOf(status);
}

function checkOf({ status, concerns, message, advice }: JsonObject): Check {
  return {
    name: plainText(concerns ?? ""),
    status: status as CheckStatus,
    message: plainText(message ?? ""),
    advice: plainText(advice ?? ""),
  };
}

function listOf(value: unknown): readonly JsonObject[keyof JsonObject][] {
  return Array.isArray(value) ? value : [];
}
