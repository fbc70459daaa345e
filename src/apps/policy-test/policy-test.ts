// `policy test` without its input and output. It is bundled with the server and shares no class with the CLI,
// so it returns errors as data.
import { HclError } from "#lib/base/hcl/ast.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { agreed, compareRequest } from "./compare-request.ts";
import { type Decision, Evaluator, type Question, withoutRules } from "./evaluator.ts";
import { lint } from "./lint.ts";
import { PolicyFiles, type SourceFile } from "./policy-files.ts";
import { type AuditLog, Replay } from "./replay.ts";
import type { Message, ReplayReport, Report, TestResult } from "./report.ts";
import { missingRoute, Routes } from "./routes.ts";
import { type TestCase, TestFiles } from "./test-files.ts";

export async function testPolicies(files: readonly SourceFile[], logs: readonly AuditLog[]): Promise<Report> {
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
    errors.push(...run.errors);
    if (replay.requests === replay.ignored_requests)
      errors.push({ file: "-audit-log", line: 0, message: "found no request to replay" });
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
  const { verdict, reason, rules } = mount
    ? evaluator.decide(question, route)
    : decideWithoutMount(question, evaluator);
  // Like the server, reports a denial before a missing route.
  const missing = route && verdict !== "deny" ? missingRoute(route, question.operation) : undefined;
  return { ...test, actual: missing ? "unsupported" : verdict, reason: missing ?? reason, rules };
}

function decideWithoutMount(question: Question, evaluator: Evaluator): Decision {
  // No rule would match, so an expected denial would always pass.
  if (question.path.startsWith("v1/")) return withoutRules("undecidable", "omit the API's v1/ prefix");
  const decision = evaluator.decide(question, undefined);
  if (question.operation !== "create") return decision;
  return agreed(
    [decision, evaluator.decide({ ...question, operation: "update" }, undefined)],
    "declare the mount, because some routes treat every write as an update",
  );
}
