export type Severity =
  "not_applicable" | "ok" | "informational" | "warning" | "critical" | "insufficient_permissions";

export interface Finding {
  readonly status: Severity;
  readonly endpoint: string;
  readonly message: string;
}

export function finding(status: Severity, endpoint: string, message: string): Finding {
  return { status, endpoint, message };
}
