// Tracks which tokens must exist at the end of a run, which may, and which must not.
import type { Findings } from "../history/findings.ts";

export interface FoundToken {
  readonly accessor: string;
  /** The number of the request that created it. Undefined for other tokens. */
  readonly request: string | undefined;
}

export class TokenLedger {
  /** The creating request, by accessor. */
  readonly #created = new Map<string, string>();
  readonly #revoked = new Set<string>();
  readonly #maybeGone = new Set<string>();
  /** Requests with an unknown outcome. */
  readonly #maybeCreated = new Set<string>();

  created(request: string, accessor: string): void {
    this.#created.set(accessor, request);
  }

  maybeCreated(request: string): void {
    this.#maybeCreated.add(request);
  }

  revoked(accessor: string): void {
    this.#revoked.add(accessor);
  }

  /** It may have been revoked, or may have expired. */
  maybeGone(accessor: string): void {
    this.#maybeGone.add(accessor);
  }

  isKnown(accessor: string): boolean {
    return this.#created.has(accessor);
  }

  compare(found: readonly FoundToken[], findings: Findings): void {
    const present = new Set(found.map(({ accessor }) => accessor));
    for (const [accessor, request] of this.#created) {
      if (this.#revoked.has(accessor)) {
        if (present.has(accessor))
          findings.violate("revocation", `token-${request} exists after its revocation`);
      } else if (!this.#maybeGone.has(accessor) && !present.has(accessor))
        findings.violate("linearizability", `token-${request} is lost`);
    }
    // A request with an unknown outcome explains one token that no client received.
    const unexplained = new Set(this.#maybeCreated);
    for (const { accessor, request } of found) {
      if (request === undefined || this.#created.has(accessor) || unexplained.delete(request)) continue;
      findings.violate("not-executed", `token-${request} was created twice, or by a rejected request`);
    }
  }
}
