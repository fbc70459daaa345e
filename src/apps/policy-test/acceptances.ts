// The `accept` blocks: findings and unevaluated input that a team has reviewed.
import { matchesGlob } from "#lib/base/glob.ts";
import type { Accepted, Finding, FindingKind, Message } from "./report.ts";

/** Input that was not evaluated. */
export interface Omission extends Message {
  /** Only for a log. Infinite if the number of its unread entries is unknown. */
  readonly entries?: number;
}

export const FINDING_FILTERS = ["path", "operation", "client", "entity_id", "reason"] as const;

export type AcceptedScope =
  | { readonly kind: "file"; readonly glob: string; readonly maxEntries: number }
  | { readonly kind: FindingKind; readonly globs: ReadonlyMap<(typeof FINDING_FILTERS)[number], string> };

export class Acceptances {
  readonly #blocks: {
    readonly source: Omit<Accepted, "count">;
    readonly scope: AcceptedScope;
    count: number;
  }[] = [];

  add(source: Omit<Accepted, "count">, scope: AcceptedScope): void {
    this.#blocks.push({ source, scope, count: 0 });
  }

  acceptFinding(kind: FindingKind, finding: Finding): boolean {
    return this.#accept(
      (scope) =>
        scope.kind === kind && scope.globs.entries().every(([key, glob]) => matchesGlob(glob, finding[key])),
    );
  }

  /** A glob matches the end of the file's path, so that it holds in any working directory. */
  acceptOmission({ file, entries = 0 }: Omission): boolean {
    return this.#accept(
      (scope) =>
        scope.kind === "file" &&
        entries <= scope.maxEntries &&
        [scope.glob, `*/${scope.glob}`].some((glob) => matchesGlob(glob, file)),
    );
  }

  get report(): Accepted[] {
    return this.#blocks.map(({ source, count }) => ({ ...source, count }));
  }

  #accept(covers: (scope: AcceptedScope) => boolean): boolean {
    const block = this.#blocks.find(({ scope }) => covers(scope));
    if (block) block.count++;
    return block !== undefined;
  }
}
