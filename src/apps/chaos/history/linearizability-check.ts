// Checks that each register behaved like a single copy, and explains the first response that did not.
import type { Findings } from "./findings.ts";
import { isLinearizable } from "./is-linearizable.ts";
import type { Operation } from "./operation.ts";
import { type Call, placeOf } from "./run-history.ts";
import { shortestViolation } from "./shortest-violation.ts";

type RegisterCall = Call & { readonly operation: Operation };

/** Explaining a violation takes one search per operation. */
const MAX_EXPLAINED = 60;

export function checkLinearizability(calls: readonly Call[], findings: Findings): void {
  const onRegisters = calls.flatMap(perRegister);
  let violations = 0;
  for (const [key, group] of Map.groupBy(onRegisters, ({ operation }) => operation.key)) {
    const { check } = group[0] as RegisterCall;
    const verdict = isLinearizable(group.map(({ operation }) => operation));
    if (verdict === "too hard") {
      findings.errors.push(`the history of ${key} has too many unknown outcomes to check`);
      continue;
    }
    findings.count(check, group.filter(isCounted).length);
    if (verdict === "linearizable") continue;
    findings.violate(check, `${key}: ${++violations > MAX_EXPLAINED ? verdict : explain(group)}`);
  }
}

function perRegister(call: Call): RegisterCall[] {
  const operations = call.operation ? [call.operation] : (call.listed ?? []);
  return operations.map((operation) => ({ ...call, operation }));
}

/** A list counts as one request, with its first register. */
function isCounted({ outcome, operation, listed }: RegisterCall): boolean {
  return outcome === "completed" && (listed === undefined || listed[0] === operation);
}

function explain(calls: readonly RegisterCall[]): string {
  const operations = calls.map(({ operation }) => operation);
  const prefix = shortestViolation(operations, operations.length);
  const last = prefix.findLast(({ endedAt }) => Number.isFinite(endedAt));
  const culprit = calls.find(({ operation }) => operation === last);
  if (culprit === undefined) return "not linearizable";
  const { kind, value } = culprit.operation;
  const effect = kind === "read" ? `returned ${stateOf(value)}` : "succeeded on an outdated value";
  const write = calls.findLast(
    ({ operation }) => operation.kind !== "read" && operation.endedAt < culprit.begunAt,
  );
  const before = write ? `, after ${placeOf(write)} had stored ${stateOf(write.operation.value)}` : "";
  return `${placeOf(culprit)} ${effect}${before}`;
}

function stateOf(value: number): string {
  return value === 0 ? '"absent"' : `value ${value}`;
}
