// rabbitmq/config/connection, and the API client (rabbitmq.com/docs/management#http-api).
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { renderName } from "#lib/templates/render-name.ts";
import { type ApiCall, callApi, isFound } from "#sdk/framework/server-api.ts";
import { kept } from "#sdk/framework/stored-secret.ts";
import { isWebAddress } from "#sdk/framework/web-address.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { longText } from "#sdk/logical/fields/form.ts";
import { boolean, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface RabbitMqMount {
  readonly context: MountContext;
}

/** Egress queue name. */
export const RABBITMQ = "rabbitmq";

export interface ConnectionRecord {
  url: string;
  username: string;
  password: string;
  /** "": none. */
  passwordPolicy: string;
  usernameTemplate: string;
}

export async function callRabbitMq(
  { context }: RabbitMqMount,
  { url, username, password }: ConnectionRecord,
  call: ApiCall,
  externalCall: Pick<ExternalCall, "signal">,
): Promise<unknown> {
  const headers = { Authorization: `Basic ${encodeBase64(utf8(`${username}:${password}`))}` };
  return await callApi(context.egress, { product: "RabbitMQ", url, headers }, call, externalCall);
}

export function userPath(name: string): string {
  return `/api/users/${encodeURIComponent(name)}`;
}

const connectionRecord = jsonRecord<ConnectionRecord>("rabbitmq-connection", 1);
const KEY = "config/connection";
const DEFAULT_NAMES = '{{ printf "%s-%s" (.DisplayName) (uuid) }}';

const fields = {
  connection_uri: text("URL of the management API, such as https://rabbitmq.example.org:15671."),
  username: text('Name of a user with the tag "administrator".'),
  password: secretText("Password of that user. Never returned."),
  verify_connection: boolean("Verify the connection before storing it; default true."),
  password_policy: text("Password policy for new users."),
  username_template: longText("Go template for the names of new users."),
};
type ConnectionFields = typeof fields;

export const connectionPath = definePath<RabbitMqMount>()(fields, {
  pattern: "config/connection",
  takesBounds: true,
  writeEffect: "overwrites",
  summary: "RabbitMQ connection configuration.",
  defaults: { verify_connection: true },
  operations: {
    update: queriesExternal<RabbitMqMount, ConnectionFields, ConnectionRecord>(
      {
        async ask(mount, { cachedStorage, fields: sent }, externalCall) {
          const connection = changed(cachedStorage.read(connectionRecord, KEY), sent);
          await nameOf(connection, { displayName: "token", role: "role" }, mount.context.wallMs());
          if (sent.verify_connection ?? true) await verify(mount, connection, externalCall);
          return connection;
        },
        commitOutcome({ context }, connection, { cachedStorage, credentials, warn }) {
          warnOfPolicy(context, connection.passwordPolicy, warn);
          cachedStorage.write(connectionRecord, KEY, connection);
          credentials.retryRejected(RABBITMQ);
          return undefined;
        },
      },
      { summary: "Set the management API address and credentials." },
    ),
  },
});

/** Only a warning: the policy may be created later. */
function warnOfPolicy(
  { makePassword }: RabbitMqMount["context"],
  policy: string,
  warn: (warning: string) => void,
): void {
  try {
    makePassword(policy);
  } catch (error) {
    if (!(error instanceof VaultError)) throw error;
    warn(`Cannot create users yet: ${error.message}`);
  }
}

export function requireConnection(cachedStorage: ReadStorageView): ConnectionRecord {
  return (
    cachedStorage.read(connectionRecord, KEY) ?? throwInvalid("config/connection is missing: write it first")
  );
}

export async function nameOf(
  { usernameTemplate }: ConnectionRecord,
  { displayName, role }: { displayName: string; role: string },
  wallMs: number,
): Promise<string> {
  const facts = { DisplayName: displayName, RoleName: role };
  const name = await renderName(usernameTemplate || DEFAULT_NAMES, facts, wallMs);
  return name || throwInvalid("username_template: the resulting name is empty");
}

/** Omitted settings are kept. The stored password is never sent to a different server. */
function changed(
  before: ConnectionRecord | undefined,
  sent: FieldValues<ConnectionFields>,
): ConnectionRecord {
  const { connection_uri: url = before?.url ?? "", username = before?.username ?? "" } = sent;
  const isSame = before?.url === url && before.username === username;
  const password = sent.password ?? kept(isSame, before?.password);
  if (url === "") throwInvalid("missing connection_uri");
  if (!isWebAddress(url)) throwInvalid("connection_uri must begin with https:// or http://");
  if (username === "") throwInvalid("missing username");
  if (password === "") throwInvalid("missing password");
  return {
    url,
    username,
    password,
    passwordPolicy: sent.password_policy ?? before?.passwordPolicy ?? "",
    usernameTemplate: sent.username_template ?? before?.usernameTemplate ?? "",
  };
}

/** Only administrators may read users. Externally authenticated users are not listed. */
async function verify(
  mount: RabbitMqMount,
  connection: ConnectionRecord,
  externalCall: { readonly signal: AbortSignal },
): Promise<void> {
  const read = { method: "GET", path: userPath(connection.username) } as const;
  try {
    await isFound(callRabbitMq(mount, connection, read, externalCall));
  } catch (error) {
    if (!(error instanceof RejectedCallError || error instanceof EgressError)) throw error;
    const reason = `failed to validate the connection: ${error.message}`;
    throw new VaultError("invalid_request", reason, { cause: error });
  }
}
