// `policy test` without its input and output. It is bundled with the server and shares no class with the CLI,
// so it returns errors as data.
import { HclError } from "#lib/base/hcl/ast.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { compareRequest } from "./compare-request.ts";
import { Evaluator } from "./evaluator.ts";
import { lint } from "./lint.ts";
import { PolicyFiles, type SourceFile } from "./policy-files.ts";
import { Replay } from "./replay.ts";
import type { Message, ReplayReport, Report, TestResult } from "./report.ts";
import { missingRoute, Routes } from "./routes.ts";
import { type TestCase, TestFiles } from "./test-files.ts";

/** @param logs uncompressed. @throws what they throw */
export async function testPolicies(
  files: readonly SourceFile[],
  logs: readonly AsyncIterable<Buffer>[],
): Promise<Report> {
  const routes = new Routes();
  const { policies, cases, errors } = parseFiles(files, routes);
  const warnings = [...policies.warnings, ...lint(policies.rules, routes)];
  const checked = { policies: policies.count, errors, warnings };
  if (errors.length > 0) return { passed: false, ...checked, tests: [], replay: null };
  const evaluator = new Evaluator(policies);
  const tests = cases.map((one) => runTest(one, evaluator, routes));
  let replay: ReplayReport | null = null;
  if (logs.length > 0) {
    const run = new Replay(policies.rules, (logged) => compareRequest(logged, evaluator, routes));
    for (const log of logs) await run.read(log);
    replay = run.finish();
    if (replay.requests === replay.ignored_requests)
      errors.push({ file: "-audit-log", line: 0, message: "found no request to replay" });
    if (policies.usesBuiltInDefault)
      warnings.push({
        file: "default.hcl",
        line: 0,
        message: "not found, so Coffer's default policy applies",
      });
  }
  const passed =
    errors.length === 0 &&
    tests.every(({ expected, actual }) => expected === actual) &&
    Object.values(replay?.findings ?? {}).every(({ requests }) => requests === 0);
  return { passed, ...checked, tests, replay };
}

function parseFiles(
  files: readonly SourceFile[],
  routes: Routes,
): { policies: PolicyFiles; cases: TestCase[]; errors: Message[] } {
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
  return { policies, cases: tests.cases, errors };
}

function runTest({ question, ...test }: TestCase, evaluator: Evaluator, routes: Routes): TestResult {
  const mount = routes.mountOf(question);
  const route = mount && routes.find(mount, question.path);
  const { verdict, reason, rules } = evaluator.decide(question, route);
  // Like the server, reports a denial before a missing route.
  const missing = route && verdict !== "deny" ? missingRoute(route, question.operation) : undefined;
  return { ...test, actual: missing ? "unsupported" : verdict, reason: missing ?? reason, rules };
}
