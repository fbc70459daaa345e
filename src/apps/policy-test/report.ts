// The result of `policy test`, as `-format=json` prints it.

export type Verdict = "allow" | "deny" | "approval";

/** `line` is 0 if the message is about the whole file, or names its own line. */
export type Message = { readonly file: string; readonly line: number; readonly message: string };

/** `path` is as written, with its templates. */
export type RuleSource = {
  readonly file: string;
  readonly line: number;
  readonly path: string;
  readonly capabilities: readonly string[];
};

export type TestResult = {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly expected: Verdict;
  readonly actual: Verdict | "unsupported" | "undecidable";
  readonly reason: string;
  readonly rules: readonly RuleSource[];
};

export type FindingKind = "now_denied" | "now_allowed" | "unsupported" | "undecidable";

export type Finding = {
  readonly client: string;
  readonly entity_id: string;
  readonly operation: string;
  /** Starts with the namespace. */
  readonly path: string;
  readonly reason: string;
  readonly rules: readonly RuleSource[];
};

export type FindingList = {
  /** Includes the requests of groups beyond the limit. */
  readonly requests: number;
  readonly groups: readonly (Finding & { readonly requests: number })[];
};

export type ReplayReport = {
  readonly first_time: string | null;
  readonly last_time: string | null;
  readonly requests: number;
  /** Requests that no policy decided, such as those with an expired token. */
  readonly ignored_requests: number;
  readonly skipped_lines: number;
  readonly findings: Readonly<Record<FindingKind, FindingList>>;
  readonly unused_rules: readonly RuleSource[];
};

/** An `accept` block, and the number of requests or files that it matched. */
export type Accepted = {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly count: number;
};

export type Report = {
  readonly passed: boolean;
  readonly policies: number;
  readonly errors: readonly Message[];
  readonly warnings: readonly Message[];
  readonly tests: readonly TestResult[];
  readonly replay: ReplayReport | null;
  readonly accepted: readonly Accepted[];
};
