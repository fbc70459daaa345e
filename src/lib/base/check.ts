// A diagnostic check and its children. State and field names match Vault's `operator diagnose`.

export type CheckStatus = "ok" | "warn" | "fail" | "skipped";

export interface Check {
  readonly name: string;
  readonly status: CheckStatus;
  readonly message?: string;
  readonly advice?: string;
  readonly children?: readonly Check[];
}

const SEVERITY: readonly CheckStatus[] = ["skipped", "ok", "warn", "fail"];

/** A group has the worst state of its children. */
export function groupOf(name: string, children: readonly Check[]): Check {
  const worst = Math.max(0, ...children.map(({ status }) => SEVERITY.indexOf(status)));
  return { name, status: SEVERITY[worst] ?? "ok", children };
}
