// `operator upgrade-check`: compares this program with the members of a running cluster.
import { groupOf } from "#lib/base/check.ts";
import { FEATURE_LEVEL } from "#lib/base/feature-levels.ts";
import { COFFER_BUILD } from "#lib/base/version.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { printValue } from "../../output/print.ts";
import { plainText } from "../../output/text.ts";
import { checkOfCondition, conditionsIfAllowed } from "./conditions.ts";
import { exitCodeOf, linesOf } from "./diagnose.ts";
import { type RunningMember, upgradePlan } from "./upgrade-plan.ts";
import { settingChecks } from "./upgrade-settings.ts";

/** With these, a restarted node may not return, or the others may not serve without it. */
const ENDANGERING: ReadonlySet<unknown> = new Set([
  "saved-configuration",
  "seal-unusable",
  "seal-migration-pending",
  "audit-blocked",
  "disk-full",
  "state-damaged",
]);

/** The versions that accept the settings of `settingChecks`. */
const BEFORE_STRICTER = /^0\.7\./;

export const upgradeCheck = defineCommand({
  summary: "Check whether this version can join or replace members",
  description: [
    "Shows the version of each member and checks whether this binary can join the cluster or replace a member, which requires it to read every format that the members write. Then prints the upgrade order, the conditions that make a restart unsafe, and the policies, roles and configurations that will allow less or cannot be written again. Nothing is changed.",
    "The exit code is 0 if it is safe to upgrade, 1 if it is not, and 2 if there are warnings.",
  ],
  examples: [["Check before an upgrade, using the new binary:", "operator upgrade-check"]],
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const path = "sys/storage/raft/autopilot/state";
    const state = (await call.read("Error reading members", path))?.data;
    if (!isJsonObject(state?.servers)) throw new CliError("The cluster reported no members", 2);
    const members = Object.values(state.servers).filter(isJsonObject).map(memberOf);
    const program = { version: COFFER_BUILD, featureLevel: FEATURE_LEVEL };
    const isStricter = members.some(
      ({ version }) => version !== COFFER_BUILD && BEFORE_STRICTER.test(version),
    );
    const settings = isStricter ? await call.request("Error reading policies and roles", settingChecks) : [];
    const failureTolerance = Number(state.failure_tolerance ?? 0);
    const conditions = await conditionsIfAllowed(await call.client());
    const plan = [
      ...upgradePlan(program, { members, failureTolerance }),
      ...conditions.filter(({ name }) => ENDANGERING.has(name)).map(checkOfCondition),
      ...settings,
    ];
    const { status } = groupOf("upgrade", plan);
    if (call.format === "table")
      for (const check of plan) for (const line of linesOf(check, call.terminal, 0)) call.say(line);
    else {
      const checks = plan.map((one) => ({
        name: one.name,
        status: one.status,
        message: one.message ?? "",
        advice: one.advice ?? "",
      }));
      await printValue(call, { status, checks });
    }
    return exitCodeOf(status);
  },
});

function memberOf({ name, status, version, healthy, feature_level }: JsonObject): RunningMember {
  return {
    name: plainText(name ?? ""),
    role: status === "leader" || status === "non-voter" ? status : "voter",
    version: plainText(version ?? ""),
    isHealthy: healthy === true,
    featureLevel: feature_level === undefined ? undefined : Number(feature_level),
  };
}
