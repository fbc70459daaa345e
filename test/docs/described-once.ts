// A generated page describes each parameter once. Other sections name it, and link to that description.
import { madeTable } from "#test/security/made-tables.ts";

/** The first cell is the parameter's name. */
export type Row = readonly string[];

export class DescribedOnce {
  readonly #head: Row;
  readonly #minLinkedRows: number;
  /** By the section's heading. */
  readonly #tables = new Map<string, readonly Row[]>();

  /** @param minLinkedRows fewer rows are repeated, because a link would save the reader nothing */
  constructor(head: Row, minLinkedRows: number) {
    this.#head = head;
    this.#minLinkedRows = minLinkedRows;
  }

  /**
   * @param otherLinks to further parameters, which another page describes
   * @returns a table of the rows that are new, and a sentence with the links
   */
  describe(heading: string, rows: readonly Row[], otherLinks: readonly string[] = []): string[] {
    let own = rows;
    const links = [...otherLinks];
    for (let best = this.#bestMatch(own); best; best = this.#bestMatch(own)) {
      const { title, found } = best;
      own = own.filter((row) => !found.includes(row));
      links.push(`${found.map(([name]) => name).join(", ")}, as in [${title}](#${anchorOf(title)})`);
    }
    this.#tables.set(heading, own);
    const isUsed = (_: string, column: number): boolean => own.some((row) => row[column] !== "");
    const table = madeTable(
      this.#head.filter(isUsed),
      own.map((row) => row.filter(isUsed)),
    );
    return [
      ...(own.length > 0 ? [table] : []),
      ...(links.length > 0 ? [`${own.length > 0 ? "Also takes" : "Takes"} ${links.join("; and ")}.`] : []),
    ];
  }

  #bestMatch(rows: readonly Row[]): { title: string; found: Row[] } | undefined {
    return Array.from(this.#tables, ([title, table]) => ({
      title,
      found: rows.filter((row) => table.some((other) => String(other) === String(row))),
    }))
      .filter(({ found }) => found.length >= this.#minLinkedRows)
      .sort((a, b) => b.found.length - a.found.length)[0];
  }
}

function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, "")
    .replaceAll(" ", "-");
}
