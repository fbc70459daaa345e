// `policy test` without its input and output. It is bundled with the server and shares no class with the CLI,
// so it returns errors as data.
import { HclError } from "#lib/base/hcl/ast.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Omission } from "./acceptances.ts";
import { compareRequest } from "./compare-request.ts";
import { Evaluator } from "./evaluator.ts";
import { lint } from "./lint.ts";
import { type PolicyDirectory, PolicyFiles, type SourceFile } from "./policy-files.ts";
import { type AuditLog, Replay } from "./replay.ts";
import type { Message, ReplayReport, Report } from "./report.ts";
import { Routes } from "./routes.ts";
import { TestFiles } from "./test-files.ts";
import { TestRunner } from "./test-runner.ts";

/** Passes only if every file, log entry and test was evaluated, or a reviewer accepted that it was not. */
export async function testPolicies(directory: PolicyDirectory, logs: readonly AuditLog[]): Promise<Report> {
  const routes = new Routes();
  const { policies, testFiles, errors } = parseFiles(directory.files, routes);
  const { cases, acceptances } = testFiles;
  const isValid = errors.length === 0;
  errors.push(...policies.rejected);
  const reportOmissions = ({ omissions }: { readonly omissions: readonly Omission[] }): void => {
    for (const { file, line, message } of omissions.filter((one) => !acceptances.acceptOmission(one)))
      errors.push({ file, line, message: `${message} (not evaluated)` });
  };
  for (const source of [directory, policies]) reportOmissions(source);
  const evaluator = new Evaluator(policies);
  const runner = new TestRunner(policies, evaluator, routes);
  const tests = isValid ? cases.map((one) => runner.run(one)) : [];
  let replay: ReplayReport | null = null;
  if (isValid && logs.length > 0) {
    const run = new Replay(policies, acceptances, (logged) => compareRequest(logged, evaluator, routes));
    for (const log of logs) await run.read(log);
    replay = run.finish();
    reportOmissions(run);
    if (replay.requests === replay.ignored_requests)
      errors.push({ file: "-audit-log", line: 0, message: "found no request to replay" });
  }
  const passed =
    errors.length === 0 &&
    tests.every(({ expected, actual }) => expected === actual) &&
    Object.values(replay?.findings ?? {}).every(({ requests }) => requests === 0);
  const warnings = [
    ...directory.inactive.filter((one) => !acceptances.acceptOmission(one)),
    ...testFiles.warnings,
    ...policies.warnings,
    ...lint(policies.rules, routes),
    ...runner.warnings,
  ];
  return { passed, policies: policies.count, errors, warnings, tests, replay, accepted: acceptances.report };
}

function parseFiles(
  files: readonly SourceFile[],
  routes: Routes,
): { policies: PolicyFiles; testFiles: TestFiles; errors: Message[] } {
  const errors: Message[] = [];
  const reporting = <T>({ file }: SourceFile, parse: () => T): T | undefined => {
    try {
      return parse();
    } catch (error) {
      if (error instanceof HclError) errors.push({ file, line: error.line, message: error.reason });
      else if (error instanceof VaultError) errors.push({ file, line: 0, message: error.message });
      else throw error;
      return undefined;
    }
  };
  const [tests, policies] = [new TestFiles(routes), new PolicyFiles()];
  // Test files come first, because they have the policies' options.
  const others = files.filter((file) => reporting(file, () => tests.add(file)) === false);
  for (const file of others) reporting(file, () => policies.add(file, tests.options));
  for (const [name, { file, line }] of tests.options)
    if (!policies.find("", name)) errors.push({ file, line, message: `${name}.hcl is missing or invalid` });
  return { policies, testFiles: tests, errors };
}
