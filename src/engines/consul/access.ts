// consul/config/access, and the API client (developer.hashicorp.com/consul/api-docs/acl/tokens).
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  ACCESS_FIELDS,
  accessSecretsSet,
  type ServerAccess,
  serverOf,
  withAccessFields,
} from "#sdk/framework/server-access.ts";
import { type ApiCall, callApi } from "#sdk/framework/server-api.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface ConsulMount {
  readonly context: MountContext;
}

/** Egress queue name. */
export const CONSUL = "consul";

const accessRecord = jsonRecord<ServerAccess>("consul-access", 1);
const KEY = "config/access";
/** Consul returns these with status 500 without creating a token. */
const WRONG_RIGHTS = /^(?:No such ACL |Service identity |Node identity )/;

const fields = {
  ...ACCESS_FIELDS,
  address: text("Address of the server, such as consul.example.org:8501."),
  scheme: choice(["http", "https"], '"http" (default) or "https", if the address has no scheme.'),
};
type AccessFields = typeof fields;

export const accessPath = definePath<ConsulMount>()(fields, {
  pattern: "config/access",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Access to Consul.",
  exists: (_mount, { cachedStorage }) => cachedStorage.has(KEY),
  createsWithUpdate: true,
  operations: {
    read: reads(showAccess, { summary: "Read the address." }),
    update: writes(saveAccess, { summary: "Set the address and the token for Coffer." }),
  },
});

function showAccess(_mount: ConsulMount, { cachedStorage }: ReadCall<AccessFields>): Response {
  const access = requireAccess(cachedStorage);
  const { protocol, host } = new URL(access.url);
  return { data: { address: host, scheme: protocol.slice(0, -1) }, secretsSet: accessSecretsSet(access) };
}

function saveAccess(
  _mount: ConsulMount,
  { cachedStorage, credentials, fields: sent, warn }: WriteCall<AccessFields>,
): undefined {
  const before = cachedStorage.read(accessRecord, KEY);
  const { address: _, scheme: __, ...others } = sent;
  const given = { ...others, address: urlOf(before, sent) };
  cachedStorage.write(accessRecord, KEY, withAccessFields(before, given, warn));
  credentials.retryRejected(CONSUL);
}

function urlOf(before: ServerAccess | undefined, sent: WriteCall<AccessFields>["fields"]): string {
  const known = before && new URL(before.url);
  const knownScheme = known?.protocol.slice(0, -1);
  const { address = "", scheme = knownScheme } = sent;
  if (before && address === "" && scheme === knownScheme) return before.url;
  const host = address || known?.host || throwInvalid("address is missing");
  return host.includes("://") ? host : `${scheme || "http"}://${host}`;
}

function requireAccess(cachedStorage: ReadStorageView): ServerAccess {
  return (
    cachedStorage.read(accessRecord, KEY) ??
    throwInvalid(
      "access credentials for the backend itself haven't been configured; please configure them at the '/config/access' endpoint",
    )
  );
}

/** @returns the response's JSON. @throws VaultError invalid_request, RejectedCallError, EgressError */
export function callConsul(
  { context }: ConsulMount,
  call: ApiCall,
  externalCall: Pick<ExternalCall, "cachedStorage" | "signal">,
): Promise<unknown> {
  const server = serverOf(requireAccess(externalCall.cachedStorage), "Consul", "X-Consul-Token");
  const isRejection = (reason: string) => WRONG_RIGHTS.test(reason);
  return callApi(context.egress, { ...server, isRejection }, call, externalCall);
}
