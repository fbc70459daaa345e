// consul/config/access, and calls of Consul's API (developer.hashicorp.com/consul/api-docs/acl/tokens).
import { refuse } from "#lib/base/vault-error.ts";
import {
  ACCESS_FIELDS,
  type ServerAccess,
  serverOf,
  withAccessFields,
} from "#sdk/framework/server-access.ts";
import { type ApiCall, callApi } from "#sdk/framework/server-api.ts";
import type { Act } from "#sdk/logical/effects/act.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Reply } from "#sdk/logical/reply.ts";
import type { ReadView } from "#sdk/logical/view.ts";

export interface ConsulMount {
  readonly context: MountContext;
}

/** The name of the queue for calls of the server. */
export const CONSUL = "consul";

const accessRecord = jsonRecord<ServerAccess>("consul-access", 1);
const KEY = "config/access";
/** What Consul says, with status 500, before it makes a token. */
const WRONG_RIGHTS = /^(?:No such ACL |Service identity |Node identity )/;

const fields = {
  ...ACCESS_FIELDS,
  address: text("Address of the server, such as consul.example.org:8501."),
  scheme: text('"http" (default) or "https", if the address has no scheme.'),
};
type AccessFields = typeof fields;

export const accessPath = definePath<ConsulMount>()(fields, {
  pattern: "config/access",
  takesBounds: true,
  summary: "Access to Consul.",
  exists: (_mount, { settings }) => settings.has(KEY),
  operations: {
    read: reads(showAccess, { summary: "Read the address." }),
    update: writes(saveAccess, { summary: "Set the address and the token for Coffer." }),
  },
});

function showAccess(_mount: ConsulMount, { settings }: ReadCall<AccessFields>): Reply {
  const { protocol, host } = new URL(requireAccess(settings).url);
  return { data: { address: host, scheme: protocol.slice(0, -1) } };
}

function saveAccess(
  _mount: ConsulMount,
  { settings, credentials, fields: sent, warn }: WriteCall<AccessFields>,
): undefined {
  const before = settings.read(accessRecord, KEY);
  const { address: _, scheme: __, ...others } = sent;
  const given = { ...others, address: urlOf(before, sent) };
  settings.write(accessRecord, KEY, withAccessFields(before, given, warn));
  credentials.retryRefused(CONSUL);
}

function urlOf(before: ServerAccess | undefined, sent: WriteCall<AccessFields>["fields"]): string {
  const known = before && new URL(before.url);
  const knownScheme = known?.protocol.slice(0, -1);
  const { address = "", scheme = knownScheme } = sent;
  if (before && address === "" && scheme === knownScheme) return before.url;
  const host = address || known?.host || refuse("address is missing");
  return host.includes("://") ? host : `${scheme || "http"}://${host}`;
}

function requireAccess(settings: ReadView): ServerAccess {
  return (
    settings.read(accessRecord, KEY) ??
    refuse(
      "access credentials for the backend itself haven't been configured; please configure them at the '/config/access' endpoint",
    )
  );
}

/** @returns the answer's JSON. @throws VaultError invalid_request, RefusedAct, OutsideError */
export function callConsul(
  { context }: ConsulMount,
  call: ApiCall,
  act: Pick<Act, "settings" | "signal">,
): Promise<unknown> {
  const server = serverOf(requireAccess(act.settings), "Consul", "X-Consul-Token");
  const isRefusal = (reason: string) => WRONG_RIGHTS.test(reason);
  return callApi(context.outside, { ...server, isRefusal }, call, act);
}
