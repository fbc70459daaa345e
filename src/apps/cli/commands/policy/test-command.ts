import { switchFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { defineCommand } from "../../command.ts";
import { rendered } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { escapeControls } from "../../output/text.ts";
import { readPolicyDirectory } from "./test-directory.ts";
import { AuditLogs } from "./test-input.ts";
import { printReport } from "./test-report.ts";

export const test = defineCommand({
  summary: "Test policy files, or replay an audit log against them",
  usage: "[options] DIR",
  description: [
    "Checks the policies in a directory (NAME.hcl or NAME.json) and runs the tests beside them (NAME.test.hcl). Needs no server or token.",
    "With -audit-log, also reports the logged requests that these policies would decide differently or that Coffer cannot serve, and the rules that no request used.",
    "The exit code is 1 for input that is invalid or was not evaluated, and 2 if a test fails or a request is changed, unsupported or undecidable. An accept block in a test file accepts a reviewed finding.",
  ],
  examples: [
    ["Run the tests:", "policy test policies"],
    ["Replay a log and its rotated files:", "policy test -audit-log='audit.log*' policies"],
  ],
  flags: {
    "audit-log": textsFlag(
      'An audit log of Vault, OpenBao or Coffer, plain or gzip: a file, a glob, or "-" for standard input. Can be given multiple times.',
      { placeholder: "<file>" },
    ),
    flat: switchFlag("Treat the policies in subdirectories as those of the root namespace."),
  },
  output: "format",
  predict: ["file"],
  isLocal: true,
  async run(call) {
    const { format, terminal } = call;
    const files = await readPolicyDirectory(terminal, call.argument(0), call.flags.flat);
    const logs = new AuditLogs();
    for (const name of call.flags["audit-log"]) await logs.add(name);
    const { testPolicies } = await import("#apps/policy-test/policy-test.ts");
    const progress = new Progress(terminal, () => logs.progress);
    const report = await testPolicies(files, logs.contents).finally(() => progress[Symbol.dispose]());
    if (format === "table") printReport(call, report);
    else call.say(escapeControls(await rendered(report, format, "sorted")).trimEnd());
    if (report.errors.length > 0) return 1;
    return report.passed ? 0 : 2;
  },
});
