// Revokes the tokens of a mount's logins and those of a namespace, some in each transaction.

import type { MountDependents } from "../model/lease.ts";
import { JobPostponed } from "../state/job-record.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { TokenRecords } from "./token-records.ts";
import { RevocationBudget } from "./token-removal.ts";
import type { TokenRevocation } from "./token-revocation.ts";

const PAGE = 50;

interface Tokens {
  readonly records: TokenRecords;
  readonly revocation: TokenRevocation;
}

/** The tokens that logins of an auth mount made, which end when it is removed or moved. */
export function mountLogins({ records, revocation }: Tokens): MountDependents {
  return {
    async removeSome(transaction, namespace, mountUuid) {
      const names = await records.loginsOf(transaction, namespace, mountUuid, PAGE);
      const valid = names.flatMap((name) => {
        const entry = records.byName(transaction, name);
        if (entry && !entry.revoking) return entry;
        records.forgetLogin(transaction, namespace, mountUuid, name);
        return [];
      });
      await revokeSome(revocation, valid, transaction);
      return names.length === 0;
    },
  };
}

/** @returns whether none was left. @throws JobPostponed while the last ones are being revoked */
export async function revokeTokensOf(
  namespace: string,
  { records, revocation }: Tokens,
  transaction: Transaction,
): Promise<boolean> {
  const names = await records.namesIn(transaction, namespace, PAGE);
  const entries = names.flatMap((name) => records.byName(transaction, name) ?? []);
  const valid = entries.filter(({ revoking }) => !revoking);
  if (entries.length > 0 && valid.length === 0) throw new JobPostponed("its tokens are being revoked");
  await revokeSome(revocation, valid, transaction);
  return entries.length === 0;
}

/** With their descendants. */
async function revokeSome(
  revocation: TokenRevocation,
  entries: readonly TokenEntry[],
  transaction: Transaction,
) {
  const budget = new RevocationBudget(transaction);
  for (const entry of entries) {
    if (budget.tokens <= 0) return;
    await revocation.begin(transaction, entry, { mode: "tree", budget });
  }
}
