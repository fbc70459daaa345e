// pki health-check: finds problems in a pki mount.
import { type FlagSet, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import type { Json, JsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { cleanPath } from "../../input/paths.ts";
import { readTextFile } from "../../input/text.ts";
import { printTable, printValue } from "../../output/print.ts";
import { HEALTH_CHECKS, isEnabled, readMount } from "./health-checks.ts";
import type { Finding, Severity } from "./health-finding.ts";
import { limitsIn } from "./health-limits.ts";

const CODES: Readonly<Record<Severity, number>> = {
  not_applicable: 0,
  ok: 1,
  informational: 2,
  warning: 3,
  critical: 4,
  insufficient_permissions: 6,
};
const INDICATORS: Readonly<Record<string, number>> = {
  default: 0,
  informational: 2,
  warning: 3,
  critical: 4,
  permission: 6,
};

export const healthCheck = defineCommand({
  summary: "Check a CA for problems",
  usage: "[options] MOUNT",
  description: [
    "Checks the issuers, CRLs, roles and settings of a mount. Checks that do not apply can be disabled in a file.",
    "The exit code reflects the most severe finding: 0 none, 2 informational, 3 warning, 4 critical, 6 missing permission; 1 if the mount could not be checked.",
  ],
  examples: [["Check a mount:", "pki health-check pki"]],
  flags: {
    "health-config": textFlag('File with settings, like {"enable_acme_issuance": {"enabled": false}}.'),
    "return-indicator": textFlag(
      "Minimum severity that causes a non-zero exit code: informational, warning, critical or permission.",
    ),
    "default-disabled": switchFlag("Run only the checks that the file enables."),
    list: switchFlag("List the checks instead of running them."),
  },
  output: "format",
  minArguments: 0,
  predict: ["secret mount"],
  async run(call) {
    const { list, "return-indicator": indicator = "default" } = call.flags;
    const minimum = INDICATORS[indicator];
    if (minimum === undefined) throw new CliError(`Invalid flag -return-indicator: ${indicator}`);
    const file = call.flags["health-config"];
    const settings = file ? settingsOf(await readTextFile(call.terminal, file, "health checks")) : {};
    const checks = HEALTH_CHECKS.filter(({ name, isOptional = false }) =>
      isEnabled(settings, name, !call.flags["default-disabled"] && (list || !isOptional)),
    );
    if (list) {
      if (call.format === "table")
        for (const { name, about } of checks) call.say(`${name.padEnd(28)}${about}`);
      else await printValue(call, Object.fromEntries(checks.map(({ name, about }) => [name, about])));
      return 0;
    }
    const mount = cleanPath(call.argument(0));
    if (mount === "") throw new CliError("Not enough arguments (expected the path of a mount)");
    const reading = call.request(`Error reading ${mount}`, (client) => readMount(client, mount, Date.now()));
    const data = await reading.catch((error: unknown) => {
      // The usual exit code, 2, means a finding here.
      throw error instanceof CliError ? new CliError(error.message, 1, error.cause) : error;
    });
    const limits = limitsIn(settings);
    const results = checks.map(
      ({ name, run }) => [name, run({ ...data, target: call.target }, limits)] as const,
    );
    const denied = data.denied.map(
      (endpoint): Finding => ({
        status: "insufficient_permissions",
        endpoint,
        message: "the token does not have permission to read this",
      }),
    );
    const all = denied.length > 0 ? [...results, ["permissions", denied] as const] : results;
    if (call.format === "table") printFindings(call, all);
    else await printValue(call, Object.fromEntries(all.map(([name, found]) => [name, found.map(shown)])));
    const worst = Math.max(0, ...all.flatMap(([, findings]) => findings.map(({ status }) => CODES[status])));
    return worst > CODES.ok && worst >= minimum ? worst : 0;
  },
});

/** Prints a table for each check, as Vault's client does. A check without findings is "ok". */
function printFindings(
  call: Call<FlagSet>,
  results: readonly (readonly [string, readonly Finding[]])[],
): void {
  for (const [name, findings] of results) {
    call.say(`${name}\n${"-".repeat(name.length)}`);
    const rows = findings.map((found) => [found.status, `/${found.endpoint}`, found.message]);
    printTable(call, [["status", "endpoint", "message"], ...(rows.length > 0 ? rows : [["ok", "", ""]])]);
    call.say("\n");
  }
}

function shown({ status, endpoint, message }: Finding): JsonObject {
  return { status_code: CODES[status], status, endpoint: `/${endpoint}`, message };
}

function settingsOf(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    throw new CliError("The file given with -health-config is not valid JSON");
  }
}
