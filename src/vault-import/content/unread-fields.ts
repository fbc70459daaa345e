// Notes which fields of a mount's records its importer reads, and reports the others.
import { mayRestrict } from "#core/model/unknown-parameter.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import type { ImportReport } from "../import-report.ts";
import { isInEffect, wordsOf } from "./unknown-data.ts";

/** Records that decide who gets access. */
const ACCESS_RECORDS = /^(?:(?:static-)?roles?|user|group|cert)\//;

interface Watched {
  readonly stored: VaultRecord;
  readonly read: Set<string | symbol>;
  readonly isListed: boolean;
}

export class UnreadFields {
  readonly #report: ImportReport;
  readonly #mountPath: string;
  readonly #harmless: ReadonlySet<string>;
  readonly #open = new Map<string, Watched>();

  constructor(report: ImportReport, mountPath: string, harmless: string) {
    this.#report = report;
    this.#mountPath = mountPath;
    this.#harmless = wordsOf(harmless);
  }

  /**
   * @param isListed the importer converts it as one of a folder @returns the record to give to the importer
   */
  watch(name: string, stored: VaultRecord, isListed: boolean): VaultRecord {
    if (typeof stored !== "object" || stored === null) return stored;
    const read = this.#open.get(name)?.read ?? new Set();
    this.#open.set(name, { stored, read, isListed });
    return new Proxy(stored, {
      get: (target, field) => {
        read.add(field);
        return target[field];
      },
    });
  }

  /** The importer is done with a listed record. @param isSkipped none of it was imported */
  close(name: string, isSkipped: boolean): void {
    const watched = this.#open.get(name);
    this.#open.delete(name);
    // A lookup while the importer lists only names needs just some fields.
    if (watched?.isListed && !isSkipped) this.#check(name, watched);
  }

  /** Checks the records that were read by name, such as a configuration. */
  finish(): void {
    for (const [name, watched] of this.#open) this.#check(name, watched);
  }

  /** For a field that the importer passed to the API, which ignored it. */
  ignored(field: string, value: unknown): void {
    if (this.#matters(field, value)) this.#report.unknown(`the field ${field} in ${this.#mountPath}`);
  }

  #check(name: string, { stored, read }: Watched): void {
    // The importer needs only the name of this known record.
    if (read.size === 0) return;
    const unread = Object.keys(stored).filter(
      (field) => !read.has(field) && this.#matters(field, stored[field]),
    );
    const restricting = unread.filter(
      (field) => ACCESS_RECORDS.test(name) && restricts(field, stored[field]),
    );
    if (restricting.length > 0)
      this.#report.restrictionLost(
        this.#mountPath + name,
        `Coffer does not import ${restricting.join(", ")}`,
      );
    else for (const field of unread) this.ignored(field, stored[field]);
  }

  #matters(field: string, value: unknown): boolean {
    return !this.#harmless.has(field) && isInEffect(field, value);
  }
}

function restricts(field: string, value: unknown): boolean {
  const words = field.replaceAll(/([a-z\d])([A-Z])/g, "$1_$2").toLowerCase();
  return mayRestrict(words) && value !== false && !(value === true && words.startsWith("allow_"));
}
