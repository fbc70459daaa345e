// sys/verification: online integrity checks. Each node checks itself, and the leader evaluates the reports.
import { type CheckStatus, groupOf } from "#lib/base/check.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { jsonOf, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { systemPath, systemReads, systemWrites } from "../model/system-path.ts";
import type { ComparedAccounts } from "../state/compared-accounts.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { Transaction } from "../state/transaction.ts";
import type { ConditionCheck } from "./condition-checks.ts";
import { type ClusterFacts, evaluate, recommendations } from "./evaluate.ts";
import { awaitedMembers, silentMembers } from "./missing-reports.ts";
import {
  type NodeReport,
  VERIFICATION_KEY,
  type Verification,
  verificationRecord,
} from "./verification-record.ts";

/** The path to which a node sends its report. */
export const VERIFICATION_REPORT = "internal/verification-report";

const REPORT = {
  id: text("ID of the integrity check."),
  node: text("Name of the node."),
  report: {
    type: "any",
    description: "The node's results.",
    expected: "an object",
    parse: jsonOf,
  } as const,
};

export function verificationPaths(
  factsOf: (transaction: Transaction) => Promise<ClusterFacts>,
  wallMs: () => number,
): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "verification",
      summary: "Start an integrity check, or read its results.",
      operations: {
        read: systemReads(async ({ transaction }) => {
          const last = transaction.read(verificationRecord, VERIFICATION_KEY);
          return last && { data: describe(last, await factsOf(transaction)) };
        }),
        update: systemWrites(({ transaction }) => ({
          data: { id: beginVerification(transaction, wallMs()) },
        })),
      },
    }),
    systemPath(REPORT, {
      pattern: VERIFICATION_REPORT,
      access: "node",
      summary: "For cluster members: report the results of an integrity check.",
      operations: {
        update: systemWrites(({ transaction, fields }) => {
          const { id, node = "", report } = fields;
          if (typeof report !== "object" || report === null) throwInvalid("report: expected an object");
          const last = transaction.read(verificationRecord, VERIFICATION_KEY);
          // Another check has begun meanwhile.
          if (last === undefined || last.id !== id) return { data: {} };
          const reports = { ...last.reports, [node]: report as unknown as NodeReport };
          transaction.write(verificationRecord, VERIFICATION_KEY, { ...last, reports });
          return { data: {} };
        }),
      },
    }),
  ];
}

/** Each node begins when it sees the record. */
export function beginVerification(transaction: Transaction, startedAtMs: number): string {
  const id = randomUuid();
  transaction.write(verificationRecord, VERIFICATION_KEY, { id, startedAtMs, accounts: null, reports: {} });
  return id;
}

const DAY_MS = 86_400_000;

/** Begins a check if the last is a day old. @param isNew the cluster may have just been initialized */
export function verifyDaily(transaction: Transaction, nowMs: number, isNew: boolean): void {
  const last = transaction.read(verificationRecord, VERIFICATION_KEY);
  if (last ? nowMs - last.startedAtMs >= DAY_MS : !isNew) beginVerification(transaction, nowMs);
}

/** The leader's part of a check: compares leases with the accounts on external systems. */
export async function compareAccounts(
  { cache, transactor }: Pick<CoreThread, "cache" | "transactor">,
  compare: () => Promise<readonly ComparedAccounts[] | undefined>,
): Promise<void> {
  cache.refresh();
  const asked = cache.read(verificationRecord, VERIFICATION_KEY).value;
  if (asked?.accounts !== null) return;
  let accounts: readonly ComparedAccounts[] | undefined = [];
  try {
    accounts = await compare();
  } finally {
    // Also after a failure, so that external systems are not queried repeatedly.
    await transactor.run((transaction) => {
      const last = transaction.read(verificationRecord, VERIFICATION_KEY);
      if (accounts && last?.id === asked.id)
        transaction.write(verificationRecord, VERIFICATION_KEY, { ...last, accounts });
    });
  }
}

/** How many findings of each severity the last check has left. */
export function countFindings(last: Verification, facts: ClusterFacts): Record<"warn" | "fail", number> {
  const all = evaluate(last, facts);
  const countOf = (status: CheckStatus): number => all.filter((one) => one.status === status).length;
  return { warn: countOf("warn"), fail: countOf("fail") };
}

const ACCOUNTS = "accounts in external systems";
const ACCOUNTS_PAUSED: ConditionCheck = {
  name: ACCOUNTS,
  status: "warn",
  message: "not checked: background work is paused",
  advice: "They are compared when the pause ends. Then run operator verify -last.",
};

function describe(last: Verification, facts: ClusterFacts): JsonObject {
  const silent = silentMembers(last, facts);
  const isPending = last.accounts === null;
  const checks: readonly ConditionCheck[] = [
    ...evaluate(last, facts),
    ...silent,
    ...(isPending && facts.isPaused ? [ACCOUNTS_PAUSED] : []),
  ];
  return {
    id: last.id,
    started_time: formatRfc3339(last.startedAtMs),
    waiting_for: [...awaitedMembers(last, facts), ...(isPending && !facts.isPaused ? [ACCOUNTS] : [])],
    status: groupOf("", checks).status,
    findings: [...checks, ...recommendations(last, facts)].map(
      ({ name, message = "", advice = "", ...one }) => ({
        status: one.status,
        concerns: name,
        message,
        advice,
        ...(one.condition && { condition: one.condition }),
      }),
    ),
    nodes: Object.fromEntries(
      Object.entries(last.reports).map(([node, { records, bytes }]) => [node, { records, bytes }]),
    ),
    accounts: (last.accounts ?? []).map(({ mount, connection, leases, compared }) => ({
      mount,
      connection,
      leases,
      compared,
    })),
  };
}
