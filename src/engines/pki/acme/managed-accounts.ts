// acme/mgmt/account/keyid: operators list and revoke ACME accounts.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { serialWithColons } from "../certificates/stored-certificates.ts";
import type { PkiMount } from "../pki-mount.ts";
import { type Account, accountById, listAccounts, writeAccount } from "./accounts.ts";
import { findOrder, listOrders, type Order, statusOf } from "./orders.ts";

const FIELDS = {
  keyid: text("Account ID."),
  status: text("valid or revoked. A revoked account gets no certificates."),
};
type Call = ReadCall<typeof FIELDS>;

const MAX_ORDERS = 100;

export const managedAccountPaths = [
  definePath<PkiMount>()(listFields, {
    pattern: "acme/mgmt/account/keyid",
    summary: "List ACME accounts.",
    operations: {
      list: reads(async (_mount, { storage, fields }) => ({
        data: { keys: await listAccounts(storage, fields) },
      })),
    },
  }),
  definePath<PkiMount>()(FIELDS, {
    pattern: "acme/mgmt/account/keyid/:keyid",
    writeEffect: "destroys",
    summary: "An ACME account with its orders.",
    operations: {
      read: reads(showAccount, { summary: "Read an account." }),
      update: writes(changeStatus, { summary: "Revoke an account, or allow it again.", freesSpace: true }),
    },
  }),
];

function requireAccount({ storage, fields }: Pick<Call, "storage" | "fields">): Account {
  const { keyid = "" } = fields;
  const account = /^[\w-]{1,64}$/.test(keyid) ? accountById(storage, keyid) : undefined;
  return account ?? throwInvalid("there is no ACME account with this ID");
}

async function showAccount(_mount: PkiMount, call: Call): Promise<Response> {
  const { storage, nowMs } = call;
  const account = requireAccount(call);
  const ids = await listOrders(storage, account.id, MAX_ORDERS);
  const orders = ids.flatMap((id) => {
    const order = findOrder(storage, account.id, id);
    return order ? [{ ...describeOrder(order), status: statusOf(storage, account.id, order, nowMs) }] : [];
  });
  return { data: { ...describeAccount(account), orders } };
}

function changeStatus(_mount: PkiMount, call: WriteCall<typeof FIELDS>): Response {
  const { storage, fields, nowMs } = call;
  const { status } = fields;
  const account = requireAccount(call);
  if (status !== "valid" && status !== "revoked") throwInvalid("status must be valid or revoked");
  if (account.status === "deactivated")
    throwInvalid("the account's owner has deactivated it; this cannot be undone");
  const { revokedMs: _, ...rest } = account;
  const changed: Account = { ...rest, status, ...(status === "revoked" && { revokedMs: nowMs }) };
  writeAccount(storage, changed);
  return { data: describeAccount(changed) };
}

function describeAccount(account: Account): JsonObject {
  return {
    key_id: account.id,
    status: account.status,
    contacts: account.contact,
    created_time: formatRfc3339(account.createdMs),
    revoked_time: account.revokedMs === undefined ? "" : formatRfc3339(account.revokedMs),
    directory: `${account.directory}/`,
    eab: account.eabId === "" ? {} : { eab_id: account.eabId },
  };
}

function describeOrder({ id, identifiers, expiresMs, chain: [der] }: Order): JsonObject {
  const certificate = der === undefined ? undefined : readCertificate(Uint8Array.fromBase64(der));
  return {
    order_id: id,
    order_expiry: formatRfc3339(expiresMs),
    identifiers: identifiers.map(({ value }) => value),
    cert_expiry: certificate ? formatRfc3339(certificate.notAfterMs) : "",
    cert_serial_number: certificate ? serialWithColons(certificate.serialNumber.toLowerCase()) : "",
  };
}
