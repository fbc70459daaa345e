// Lists the names under a storage prefix, with a limit on the total size of long names.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Transaction } from "./transaction.ts";

/** A name can have 32 KiB, so one page never exceeds the limit for long names. */
const LIST_PAGE = 1000;
/** Shorter names do not count, so that a mount with millions of serial numbers or IDs stays listable. */
const LONG_NAME = 128;
const MAX_LONG_NAMES_MIB = 32;
/** V8 hashes a longer string by its length alone, so details for many such names take quadratic time. */
const HUGE_NAME = 16_383;
const MAX_HUGE_NAMES = 128;

interface NameRange {
  readonly after?: string | undefined;
  /** Absent: all names. */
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
  { after = "", limit: most = Number.POSITIVE_INFINITY }: NameRange,
  read: (after: string, limit: number) => Promise<string[]>,
): Promise<string[]> {
  const names: string[] = [];
  let longLength = 0;
  let hugeNames = 0;
  while (names.length < most) {
    const limit = Math.min(LIST_PAGE, most - names.length);
    const page = await read(names.at(-1) ?? after, limit);
    for (const name of page) if (name.length > LONG_NAME) longLength += name.length;
    if (longLength > MAX_LONG_NAMES_MIB * 2 ** 20)
      throwInvalid(
        `the list's names of more than ${LONG_NAME} characters exceed ${MAX_LONG_NAMES_MIB} MiB in total`,
      );
    for (const name of page) if (name.length > HUGE_NAME) hugeNames++;
    names.push(...page);
    if (page.length < limit) break;
  }
  // A single page must never fail, because searches and periodic tasks scan the names of all users.
  if (most > LIST_PAGE && hugeNames > MAX_HUGE_NAMES)
    throwInvalid(`a list can have at most ${MAX_HUGE_NAMES} names of more than ${HUGE_NAME} characters`);
  return names;
}
