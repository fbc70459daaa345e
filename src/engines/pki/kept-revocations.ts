// A repeated import replaces issuers and ACME accounts with the old server's, but must not undo a revocation.
import { sameBytes } from "#lib/base/bytes.ts";
import type { ImportedMount } from "#sdk/logical/vault-import.ts";
import { type Account, accountById, listAccounts, writeAccount } from "./acme/accounts.ts";
import { allIssuers, certificateOf, writeIssuer } from "./issuers/stored-issuers.ts";
import { findRevocation } from "./revocation/revoked.ts";

type Change = ImportedMount["change"];

const PAGE = 100;

/** Reads what is revoked now. @returns a function that revokes it again */
export async function keepRevocations(change: Change): Promise<() => Promise<void>> {
  const issuers = await change(({ cachedStorage }) => allIssuers(cachedStorage));
  const revoked = issuers.filter(({ revokedAtMs }) => revokedAtMs > 0);
  const accounts = await closedAccounts(change);
  return async () => {
    await change(({ storage, cachedStorage }) => {
      for (const issuer of allIssuers(cachedStorage)) {
        // The old server may have added the certificate again under another ID.
        const { der, serialNumber } = certificateOf(issuer);
        const revokedAtMs =
          revoked.find((one) => sameBytes(certificateOf(one).der, der))?.revokedAtMs ??
          // A revoked issuer that this cluster has deleted is still in its CA's CRL.
          (issuers.some(({ id }) => id === issuer.id)
            ? 0
            : findRevocation(storage, serialNumber)?.revokedAtMs);
        if (!revokedAtMs || issuer.revokedAtMs > 0) continue;
        const usage = issuer.usage.filter((one) => one !== "issuing-certificates");
        writeIssuer(cachedStorage, { ...issuer, revokedAtMs, usage });
      }
    });
    for (const account of accounts)
      await change(({ storage }) => {
        if (accountById(storage, account.id)?.status === "valid") writeAccount(storage, account);
      });
  };
}

async function closedAccounts(change: Change): Promise<Account[]> {
  const closed: Account[] = [];
  for (let after = ""; ;) {
    const ids = await change(({ storage }) => listAccounts(storage, { after, limit: PAGE }));
    const page = await change(({ storage }) => ids.flatMap((id) => accountById(storage, id) ?? []));
    closed.push(...page.filter(({ status }) => status !== "valid"));
    if (ids.length < PAGE) return closed;
    after = ids.at(-1) ?? "";
  }
}
