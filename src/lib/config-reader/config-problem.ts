import type { HclPosition } from "#lib/base/hcl/ast.ts";

export interface ConfigProblem {
  /** An error prevents the start. A note says that a known key has no effect. */
  readonly severity: "error" | "warning" | "note";
  readonly position: HclPosition;
  /** Stanzas and key, such as `listener.tcp.address`; empty for the whole file. */
  readonly field: string;
  /** Never contains a value of the configuration. */
  readonly reason: string;
}

/** `file:line: field: reason`. Flags and variables have no line. */
export function formatProblem(problem: ConfigProblem): string {
  const { position, field, reason } = problem;
  const location = position.line > 0 ? `${position.source}:${position.line}` : position.source;
  const parts = [location, field, reason].filter((part) => part !== "");
  return parts.join(": ").replace(/\p{Cc}+/gu, " ");
}

/** Collects problems while a configuration is read, so that one run reports all of them. */
export class ProblemList {
  readonly #problems: ConfigProblem[] = [];

  error(position: HclPosition, field: string, reason: string): void {
    this.#problems.push({ severity: "error", position, field, reason });
  }

  warn(position: HclPosition, field: string, reason: string): void {
    this.#problems.push({ severity: "warning", position, field, reason });
  }

  note(position: HclPosition, field: string, reason: string): void {
    this.#problems.push({ severity: "note", position, field, reason });
  }

  /** Sorted by file and line. Problems without a line keep their order. */
  of(severity: ConfigProblem["severity"]): readonly ConfigProblem[] {
    const sources = [...new Set(this.#problems.map((problem) => problem.position.source))];
    const rank = ({ position }: ConfigProblem): number =>
      sources.indexOf(position.source) * 1e9 + position.line;
    return this.#problems
      .filter((problem) => problem.severity === severity)
      .sort((a, b) => rank(a) - rank(b));
  }
}
