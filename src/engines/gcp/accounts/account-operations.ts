// What role sets and static accounts have in common: a service account, as a credential of the same name.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { type CredentialSteps, changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, type WriteCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type Bindings, parseBindings, without } from "../bindings.ts";
import type { GcpMount } from "../gcp-mount.ts";
import { accountCredential } from "./account-credential.ts";
import {
  type Account,
  accountChange,
  accountRecord,
  cancelPending,
  changedRecord,
  type DesiredAccount,
  findAccount,
  pendingChange,
  readAccount,
  requireNoDeletion,
  TOKEN,
} from "./account-state.ts";

export const nameFields = { name: text("Name in this mount.") };
export type NameFields = typeof nameFields;

/** A request that creates or changes an account. */
export interface SentAccount {
  readonly name?: string | undefined;
  readonly secret_type?: string | undefined;
  readonly token_scopes?: readonly string[] | undefined;
  readonly bindings?: string | undefined;
}

type Call<W> = Pick<WriteCall, "cachedStorage" | "credentials" | "warn"> & { readonly fields: W };

/** @param folder such as `roleset/` */
export function accountLists(folder: string, summary: string): AnyPath<GcpMount>[] {
  const singular = folder.slice(0, -1);
  return [singular, `${singular}s`].map((pattern) =>
    namesPath<GcpMount>({
      pattern,
      summary,
      list: ({ cachedStorage, fields: page }) => cachedStorage.list(folder, page),
    }),
  );
}

/** @param wantedOf the account for these bindings */
export function savesAccount<W extends SentAccount>(
  folder: string,
  wantedOf: (
    sent: W,
    bindings: Bindings,
    account: Account | undefined,
  ) => Omit<DesiredAccount, "bindings" | "needsKey">,
) {
  return {
    prepare(
      _mount: GcpMount,
      { cachedStorage, credentials, fields: sent }: Call<W>,
    ): CredentialChange | undefined {
      const name = folder + (sent.name ?? "");
      const before = readAccount(cachedStorage, name);
      const account = findAccount(credentials, name);
      const record = changedRecord(before, sent);
      const kept = sent.bindings === undefined ? account?.bindings : undefined;
      const bindings = sent.bindings ? parseBindings(sent.bindings) : (kept ?? {});
      const wanted = wantedOf(sent, bindings, account);
      if (account && isSame(bindings, account.bindings)) {
        // A pending change would undo this write when the leader retries it.
        requireNoDeletion(credentials, name);
        const pending = pendingChange(credentials, name);
        const isReverted = pending?.wish === "have" && !isSame(bindings, pending.wanted.bindings);
        if (isReverted && sent.bindings !== undefined) cancelPending(credentials, name);
        cachedStorage.write(accountRecord, name, record);
        return undefined;
      }
      if (!before) cachedStorage.write(accountRecord, name, record);
      const needsKey = record.secretType === TOKEN;
      return accountChange(credentials, name, { wish: "have", wanted: { ...wanted, bindings, needsKey } });
    },
    commitOutcome(_mount: GcpMount, { cachedStorage, fields: sent }: Call<W>): undefined {
      const name = folder + (sent.name ?? "");
      cachedStorage.write(accountRecord, name, changedRecord(readAccount(cachedStorage, name), sent));
    },
    undo(_mount: GcpMount, { cachedStorage, credentials, fields: sent }: Call<W>): void {
      const name = folder + (sent.name ?? "");
      if (!credentials.find(accountCredential.name, name)) cachedStorage.delete(name);
    },
  };
}

export function accountRemoval(folder: string) {
  return {
    prepare(
      _mount: GcpMount,
      { cachedStorage, credentials, fields: sent }: Call<SentAccount>,
    ): CredentialChange | undefined {
      const name = folder + (sent.name ?? "");
      return cachedStorage.has(name) ? accountChange(credentials, name, { wish: "end" }) : undefined;
    },
    commitOutcome(
      _mount: GcpMount,
      { cachedStorage, credentials, fields: sent }: Call<SentAccount>,
    ): undefined {
      const name = folder + (sent.name ?? "");
      cachedStorage.delete(name);
      credentials.delete(accountCredential.name, name);
    },
  };
}

/** @param wantedOf the replacement account */
export function rotationPath(
  pattern: string,
  {
    folder,
    summary,
    wantedOf,
  }: { folder: string; summary: string; wantedOf: (account: Account, name: string) => DesiredAccount },
): AnyPath<GcpMount> {
  const steps: CredentialSteps<GcpMount, NameFields> = {
    prepare(_mount, { cachedStorage, credentials, fields: { name = "" } }) {
      const account = findAccount(credentials, folder + name);
      const record = readAccount(cachedStorage, folder + name);
      if (!account || !record) throwInvalid(`${folder.slice(0, -1)} '${name}' not found`);
      if (pattern === "rotate-key" && record.secretType !== TOKEN)
        throwInvalid("cannot rotate key: it does not issue access tokens");
      return accountChange(credentials, folder + name, { wish: "have", wanted: wantedOf(account, name) });
    },
  };
  return definePath<GcpMount>()(nameFields, {
    pattern: `${folder}:name/${pattern}`,
    writeEffect: "destroys",
    summary,
    operations: { update: changesCredential<GcpMount, NameFields>(accountCredential, steps) },
  });
}

export function withNewKey({ email, project, isOwn, bindings }: Account): DesiredAccount {
  const own = { project, id: email.slice(0, email.indexOf("@")), displayName: "" };
  return { email, ...(isOwn && { own }), bindings, needsKey: true };
}

export function describeAccount(
  { cachedStorage, credentials }: Pick<ReadCall, "cachedStorage" | "credentials">,
  name: string,
): { readonly data: NonNullable<Response["data"]>; readonly account: Account | undefined } | undefined {
  const record = readAccount(cachedStorage, name);
  if (!record) return undefined;
  const account = findAccount(credentials, name);
  const { secretType, scopes } = record;
  const data = {
    secret_type: secretType,
    ...(account && { service_account_email: account.email }),
    ...(secretType === TOKEN && { token_scopes: scopes }),
  };
  return { data, account };
}

function isSame(one: Bindings, other: Bindings): boolean {
  return [without(one, other), without(other, one)].every((rest) => Object.keys(rest).length === 0);
}
