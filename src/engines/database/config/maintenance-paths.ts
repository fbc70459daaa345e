// database/rotate-root/:name, reset/:name and reload/:plugin
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { refuse } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { nextRotationMs } from "#sdk/framework/rotation-schedule.ts";
import { RefusedAct } from "#sdk/logical/effects/act.ts";
import { changesCredential, defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Reply } from "#sdk/logical/reply.ts";
import type { DatabaseMount } from "../database-mount.ts";
import { pluginOf, requirePlugin } from "../plugins/all.ts";
import { statementsOf } from "../statements/statement-list.ts";
import {
  CONNECTIONS,
  hasPassword,
  ROOT,
  readConnection,
  requireConnection,
  storeConnection,
  widthOf,
} from "./connection-record.ts";

/** The password with which the engine logs in. After a rotation only Coffer knows it. */
export const rootCredential = defineCredential<DatabaseMount>({
  name: ROOT,
  isOwnLogin: true,
  describedAt: (name) => [`config/${name}`],
  event: (name) => ({
    type: "database/root-rotate",
    path: `rotate-root/${name}`,
    dataPath: `config/${name}`,
  }),
  async apply(mount, name, { next }, act) {
    if (!next) throw new RefusedAct("refused", "there is no new password");
    const credential = { password: utf8Text(next.reveal()) };
    await mount.withDatabase(name, act, (session, { details, rootRotationStatements: statements }) =>
      session.setCredential(
        { username: String(details.username), credential, statements: statementsOf(statements) },
        act.remainingMs(),
      ),
    );
  },
  makeNext: ({ context }, name, { settings }) =>
    Secret.ofText(context.makePassword(requireConnection(settings, name).passwordPolicy)),
  nextChange(_mount, name, { settings, changedAtWallMs, wallMs }) {
    const { rotation, isRotationSuspended } = readConnection(settings, name) ?? {};
    if (!rotation || isRotationSuspended) return undefined;
    return nextRotationMs(rotation, { changedAtMs: changedAtWallMs, nowMs: wallMs });
  },
});

const nameFields = { name: text("Name of the connection.") };
const pluginFields = { plugin: text("Type of database, such as postgresql-database-plugin.") };

export const maintenancePaths = [
  definePath<DatabaseMount>()(nameFields, {
    pattern: "rotate-root/:name",
    summary: "Rotate the root credentials.",
    operations: {
      update: changesCredential<DatabaseMount, typeof nameFields>(
        rootCredential,
        { prepare: rotateRoot },
        { summary: "Rotate the password. The new password cannot be read." },
      ),
    },
  }),
  definePath<DatabaseMount>()(nameFields, {
    pattern: "reset/:name",
    summary: "Connections to a database.",
    operations: {
      update: writes(resetConnection, {
        summary: "Close the connections and open new ones when they are needed.",
      }),
    },
  }),
  definePath<DatabaseMount>()(pluginFields, {
    pattern: "reload/:plugin",
    summary: "Connections to all databases of one type.",
    operations: { update: writes(reloadPlugin, { summary: "Reset all connections of this type." }) },
  }),
];

function rotateRoot(
  { context }: DatabaseMount,
  { settings, fields }: WriteCall<typeof nameFields>,
): CredentialChange {
  const { name = "" } = fields;
  const connection = requireConnection(settings, name);
  const { details, passwordPolicy, plugin } = connection;
  if (pluginOf(plugin).hasOwnKey) {
    refuse(
      "unable to rotate root credentials: Coffer logs in to this database with a key, which can only be changed where it was created",
    );
  }
  if (!details.username) refuse("unable to rotate root credentials: no username in configuration");
  if (hasPassword(String(details.connection_url ?? "")))
    refuse("unable to rotate root credentials: connection_url contains a password instead of {{password}}");
  const next = Secret.ofText(context.makePassword(passwordPolicy));
  return { name, connection: name, width: widthOf(connection), next };
}

function resetConnection(
  mount: DatabaseMount,
  { settings, fields, announce }: WriteCall<typeof nameFields>,
): undefined {
  const { name = "" } = fields;
  requireConnection(settings, name);
  renew(mount, settings, name);
  announce("database/reset", { metadata: { name } });
}

async function reloadPlugin(
  mount: DatabaseMount,
  { settings, fields, announce }: WriteCall<typeof pluginFields>,
): Promise<Reply> {
  const { names } = requirePlugin(fields.plugin ?? "", mount.context.databases);
  const all = await settings.list(CONNECTIONS);
  const connections = all.filter((name) => names.includes(readConnection(settings, name)?.plugin ?? ""));
  for (const name of connections) renew(mount, settings, name);
  announce("database/reload", { metadata: { plugin_name: fields.plugin ?? "" } });
  return { data: { connections, count: connections.length } };
}

/** All threads on all nodes close their sessions when they see the new generation. */
function renew(mount: DatabaseMount, settings: WriteCall["settings"], name: string): void {
  const record = requireConnection(settings, name);
  storeConnection(settings, name, { ...record, generation: randomUuid() });
  mount.forget(name);
}
