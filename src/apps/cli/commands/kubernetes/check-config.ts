// `kubernetes check-config`: stops a Helm upgrade whose servers would not start.
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { linesOf } from "../operator/diagnose.ts";

export const checkConfig = defineCommand({
  summary: "Check the configuration of a Helm release",
  description:
    "Checks the configuration that the Helm chart's Job passes in COFFER_CONFIG_CHECK, and exits with 2 if " +
    'it is invalid. To check configuration files, use "operator diagnose".',
  examples: [["Check the configuration in the chart's Job:", "kubernetes check-config"]],
  flags: {},
  output: "plain",
  isLocal: true,
  async run(call) {
    const { environment } = call.terminal;
    if (!environment.COFFER_CONFIG_CHECK) throw new CliError("this command must run in the Helm chart's Job");
    const { checkRelease } = await import("#apps/maintenance/diagnose/check-release.ts");
    const found = checkRelease(JSON.parse(environment.COFFER_CONFIG_CHECK), environment);
    for (const line of linesOf(found, call.terminal, 0)) call.say(line);
    if (found.status === "fail")
      throw new CliError("correct the values, or set server.checkConfig=false to skip this check", 2);
  },
});
