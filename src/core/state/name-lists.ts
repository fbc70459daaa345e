// Lists the names under a storage prefix, with a limit on the total size of long names.
import { addLongName, checkHugeNames } from "#sdk/logical/long-names.ts";
import type { Transaction } from "./transaction.ts";

/** A name can have 32 KiB, so one page never exceeds the limit for long names. */
const LIST_PAGE = 1000;

interface NameRange {
  readonly after?: string | undefined;
  /** Absent or 0: all names. */
  readonly limit?: number | undefined;
}

/** The names in one folder. @throws VaultError invalid_request */
export function childNames(
  transaction: Transaction,
  folder: string,
  range: NameRange = {},
): Promise<string[]> {
  return pagedNames(range, (after, limit) =>
    transaction.children(folder, { limit, ...(after && { after }) }),
  );
}

/** The names at any depth. @throws VaultError invalid_request */
export function namesUnder(
  transaction: Transaction,
  folder: string,
  range: NameRange = {},
): Promise<string[]> {
  return pagedNames(range, async (after, limit) => {
    const keys = await transaction.keys(folder, limit, folder + after);
    return keys.map((key) => key.slice(folder.length));
  });
}

async function pagedNames(
  { after = "", limit: requested }: NameRange,
  read: (after: string, limit: number) => Promise<string[]>,
): Promise<string[]> {
  const most = requested || Number.POSITIVE_INFINITY;
  const names: string[] = [];
  let longLength = 0;
  while (names.length < most) {
    const limit = Math.min(LIST_PAGE, most - names.length);
    const page = await read(names.at(-1) ?? after, limit);
    longLength = page.reduce(addLongName, longLength);
    names.push(...page);
    if (page.length < limit) break;
  }
  // A single page must never fail, because searches and periodic tasks scan the names of all users.
  if (most > LIST_PAGE) checkHugeNames(names);
  return names;
}
