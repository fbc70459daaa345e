// Leased passwords, as in an LDAP library: a check-out sets a new one, and a check-in makes a rotation due.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { changesCredential, defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { AccountsPort } from "../account-server.ts";

/** The name of the account, of its credential kind and of its path. */
export const LOAN = "loan";
const RETURNED_KEY = "returned";
const fields = { password: text("The password that the borrower returns.") };

const textOf = (secret: Secret | undefined): string => (secret ? utf8Text(secret.reveal()) : "");

export function withLoans(engine: AnyEngine, random: () => string): AnyEngine {
  const makeNext = (): Secret => Secret.ofText(random());
  const loan = defineCredential<AccountsPort>({
    name: LOAN,
    isLeased: true,
    isResettable: () => true,
    apply: (server, name, { next }) => server.setPassword(name, textOf(next)),
    makeNext,
    nextChange: (_server, _name, { storage, current }) =>
      storage.get(`${RETURNED_KEY}/${textOf(current) || "none"}`) ? 0 : undefined,
  });
  const checkOut = definePath<AccountsPort>()(fields, {
    pattern: `${LOAN}/check-out`,
    summary: "Sets and returns a new password.",
    operations: {
      update: changesCredential(loan, {
        prepare: (_server, _call: WriteCall<typeof fields>) => ({
          name: LOAN,
          connection: "main",
          next: makeNext(),
        }),
        commitOutcome: (_server, { credentials }) => ({
          data: { password: textOf(credentials.find(LOAN, LOAN)?.current) },
        }),
      }),
    },
  });
  const checkIn = definePath<AccountsPort>()(fields, {
    pattern: `${LOAN}/check-in`,
    summary: "Revokes a password.",
    operations: {
      update: writes((_server, { fields: { password }, storage, credentials }) => {
        storage.put(`${RETURNED_KEY}/${password}`, utf8("1"));
        credentials.reschedule(LOAN, LOAN);
      }),
    },
  });
  const { credentials = [], paths } = engine;
  return {
    ...engine,
    credentials: [...credentials, loan],
    paths: [...paths, checkOut, checkIn],
  } as AnyEngine;
}
