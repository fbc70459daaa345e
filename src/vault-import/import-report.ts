// What an import contains and what it leaves out: names and numbers, never a value.
import type { NamespaceRecord } from "#core/state/namespace-record.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { CallerLogin } from "./caller-login.ts";

interface Skipped {
  readonly what: string;
  readonly reason: string;
}

/** More lines than an operator would read. */
const MAX_LINES = 1000;

/** Totals across all namespaces. */
interface Found {
  readonly imported: Map<string, number>;
  readonly removed: Map<string, number>;
  readonly overwritten: Set<string>;
  readonly skipped: Skipped[];
  readonly obstacles: string[];
  readonly warnings: string[];
  readonly unknown: Set<string>;
  skipsUnknown: boolean;
  unlisted: number;
}

export class ImportReport {
  readonly login: CallerLogin;
  readonly #found: Found;
  /** Added to each name. */
  readonly #place: string;

  constructor(login = new CallerLogin(), found?: Found, place = "") {
    this.login = login;
    this.#found = found ?? {
      imported: new Map(),
      removed: new Map(),
      overwritten: new Set(),
      skipped: [],
      obstacles: [],
      warnings: [],
      unknown: new Set(),
      skipsUnknown: false,
      unlisted: 0,
    };
    this.#place = place;
  }

  /** A view of the same report for one namespace. */
  in({ path }: Pick<NamespaceRecord, "path">): ImportReport {
    return new ImportReport(this.login, this.#found, ` in the namespace ${path}`);
  }

  /** @param kind in the plural, such as `secrets` */
  imported(kind: string, count = 1): void {
    add(this.#found.imported, kind, count);
  }

  /** Data of an earlier import that the old server no longer has. */
  removed(kind: string, count = 1): void {
    add(this.#found.removed, kind, count);
  }

  /**
   * Records an overwritten item that this cluster had created or changed. @param what kind and name, or path
   */
  overwritten(what: string): void {
    const { overwritten } = this.#found;
    if (overwritten.size < MAX_LINES) overwritten.add(what + this.#place);
  }

  skipped(what: string, reason: string): void {
    const { skipped } = this.#found;
    if (skipped.length < MAX_LINES) skipped.push({ what: what + this.#place, reason });
    else this.#found.unlisted++;
  }

  /** A consequence that the operator must know before confirming the plan. */
  warning(text: string): void {
    const { warnings } = this.#found;
    if (warnings.length < MAX_LINES) warnings.push(text);
  }

  /** Stops the import, because the new cluster would be less secure than the old server. */
  obstacle(reason: string): void {
    const { obstacles } = this.#found;
    if (obstacles.length < MAX_LINES) obstacles.push(reason);
  }

  /** Something that restricts access cannot be imported, which stops the import. */
  restrictionLost(what: string, reason: string): void {
    this.obstacle(
      `${what}${this.#place} cannot be imported, and skipping it could widen access (${reason}): change or delete it on the old server, then import again`,
    );
  }

  /** This cluster has its own object of that name, which stops the import. */
  nameClash(what: string): void {
    this.obstacle(
      `both servers have created ${what}, so importing it could change existing access: rename or delete it on one of them, then import again`,
    );
  }

  /** The operator has accepted the loss of data that `unknown` reports. */
  skipUnknown(): void {
    this.#found.skipsUnknown = true;
  }

  /** Data that Coffer neither imports nor knows to be harmless. It stops the import unless it is accepted. */
  unknown(what: string): void {
    const { unknown, skipsUnknown } = this.#found;
    if (unknown.has(what + this.#place)) return;
    if (unknown.size < MAX_LINES) unknown.add(what + this.#place);
    if (skipsUnknown) this.skipped(what, "Coffer does not know it (-skip-unknown)");
    else
      this.obstacle(
        `${what}${this.#place} is unknown to Coffer and may restrict access: if it does not, add -skip-unknown`,
      );
  }

  get isBlocked(): boolean {
    return this.#found.obstacles.length > 0;
  }

  describe(): JsonObject {
    const { imported, removed, overwritten, skipped, obstacles, unlisted } = this.#found;
    const warnings = [...this.#found.warnings, ...(this.isBlocked ? this.login.cautions : [])];
    return {
      imported: sorted(imported),
      ...(removed.size > 0 && { removed: sorted(removed) }),
      ...(overwritten.size > 0 && { overwritten: [...overwritten].sort() }),
      left_behind: skipped.map(({ what, reason }) => ({ what, reason })),
      ...(unlisted > 0 && { left_behind_unlisted: unlisted }),
      ...(warnings.length > 0 && { warnings }),
      obstacles,
    };
  }
}

function add(counts: Map<string, number>, kind: string, count: number): void {
  counts.set(kind, (counts.get(kind) ?? 0) + count);
}

function sorted(counts: ReadonlyMap<string, number>): JsonObject {
  return Object.fromEntries([...counts].sort(([a], [b]) => a.localeCompare(b)));
}
