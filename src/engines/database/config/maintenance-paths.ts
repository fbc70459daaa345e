// database/rotate-root/:name, reset/:name and reload/:plugin

import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { nextRotationMs } from "#sdk/framework/rotation-schedule.ts";
import { filterInSlices, mapInSlices } from "#sdk/framework/time-slices.ts";
import { changesCredential, defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { DatabaseMount } from "../database-mount.ts";
import { pluginOf, requirePlugin } from "../plugins/all.ts";
import { requireFilledPlaceholders } from "../statements/literal-placeholders.ts";
import { statementsOf } from "../statements/statement-list.ts";
import {
  CONNECTIONS,
  hasPassword,
  ROOT,
  readConnection,
  requireConnection,
  requireKnown,
  serversOf,
  storeConnection,
  widthOf,
} from "./connection-record.ts";

/** The root password. After a rotation only Coffer knows it. */
export const rootCredential = defineCredential<DatabaseMount>({
  name: ROOT,
  isOwnLogin: true,
  describedAt: (name) => [`config/${name}`],
  event: (name) => ({
    type: "database/root-rotate",
    path: `rotate-root/${name}`,
    dataPath: `config/${name}`,
  }),
  async apply(mount, name, { next }, externalCall) {
    if (!next) throw new RejectedCallError("refused", "there is no new password");
    const credential = { password: utf8Text(next.reveal()) };
    await mount.withDatabase(
      name,
      externalCall,
      async (session, { details, plugin, rootRotationStatements: statements }) => {
        requireFilledPlaceholders(
          { root_rotation_statements: statements },
          { plugin, credentialType: "password" },
        );
        return await session.setCredential(
          { username: String(details.username), credential, statements: statementsOf(statements) },
          externalCall.remainingMs(),
        );
      },
    );
    // The account may be limited to one connection, which the confirming login needs.
    mount.forget(name);
  },
  login: {
    serversOf(name, cachedStorage) {
      const connection = readConnection(cachedStorage, name);
      return connection && serversOf(connection).join();
    },
    logIn: (mount, name, password, externalCall) =>
      mount.tryLogin(
        requireKnown(externalCall.cachedStorage, name),
        utf8Text(password.reveal()),
        externalCall,
      ),
    reachesAccount: (name, cachedStorage) =>
      statementsOf(requireKnown(cachedStorage, name).rootRotationStatements).length === 0,
  },
  makeNext: ({ context }, name, { cachedStorage }) =>
    Secret.ofText(context.makePassword(requireConnection(cachedStorage, name).passwordPolicy)),
  nextChange(_mount, name, { cachedStorage, changedAtWallMs, wallMs }) {
    const { rotation, isRotationSuspended } = readConnection(cachedStorage, name) ?? {};
    if (!rotation || isRotationSuspended) return undefined;
    return nextRotationMs(rotation, { changedAtMs: changedAtWallMs, nowMs: wallMs });
  },
});

const nameFields = { name: text("Name of the connection.") };
const pluginFields = { plugin: text("Type of database, such as postgresql-database-plugin.") };

export const maintenancePaths = [
  definePath<DatabaseMount>()(nameFields, {
    pattern: "rotate-root/:name",
    writeEffect: "destroys",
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
  { cachedStorage, fields }: WriteCall<typeof nameFields>,
): CredentialChange {
  const { name = "" } = fields;
  const connection = requireConnection(cachedStorage, name);
  const { details, passwordPolicy, plugin } = connection;
  if (pluginOf(plugin).hasOwnKey) {
    throwInvalid(
      "unable to rotate root credentials: Coffer logs in to this database with a key, which can only be changed where it was created",
    );
  }
  if (!details.username) throwInvalid("unable to rotate root credentials: no username in configuration");
  if (hasPassword(String(details.connection_url ?? "")))
    throwInvalid(
      "unable to rotate root credentials: connection_url contains a password instead of {{password}}",
    );
  const next = Secret.ofText(context.makePassword(passwordPolicy));
  return { name, connection: name, width: widthOf(connection), next };
}

function resetConnection(
  mount: DatabaseMount,
  { cachedStorage, fields, emitEvent }: WriteCall<typeof nameFields>,
): undefined {
  const { name = "" } = fields;
  requireConnection(cachedStorage, name);
  renew(mount, cachedStorage, name);
  emitEvent("database/reset", { metadata: { name } });
}

async function reloadPlugin(
  mount: DatabaseMount,
  { cachedStorage, fields, emitEvent }: WriteCall<typeof pluginFields>,
): Promise<Response> {
  const { names } = requirePlugin(fields.plugin ?? "", mount.context.databases);
  const all = await cachedStorage.list(CONNECTIONS);
  const connections = await filterInSlices(all, (name) =>
    names.includes(readConnection(cachedStorage, name)?.plugin ?? ""),
  );
  await mapInSlices(connections, (name) => renew(mount, cachedStorage, name));
  emitEvent("database/reload", { metadata: { plugin_name: fields.plugin ?? "" } });
  return { data: { connections, count: connections.length } };
}

/** All threads on all nodes close their sessions when they see the new generation. */
function renew(mount: DatabaseMount, cachedStorage: WriteCall["cachedStorage"], name: string): void {
  const record = requireConnection(cachedStorage, name);
  storeConnection(cachedStorage, name, { ...record, generation: randomUuid() });
  mount.forget(name);
}
