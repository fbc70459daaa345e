// One thing that was looked at, and what lies below it. Names of states and members are those of Vault's
// `operator diagnose`.

export type CheckStatus = "ok" | "warn" | "fail" | "skipped";

export interface Check {
  readonly name: string;
  readonly status: CheckStatus;
  readonly message?: string;
  /** What to do. */
  readonly advice?: string;
  readonly children?: readonly Check[];
}

const SEVERITY: readonly CheckStatus[] = ["skipped", "ok", "warn", "fail"];

/** As bad as the worst of its children. */
export function groupOf(name: string, children: readonly Check[]): Check {
  const worst = Math.max(0, ...children.map(({ status }) => SEVERITY.indexOf(status)));
  return { name, status: SEVERITY[worst] ?? "ok", children };
}
