// A dynamic database account, dropped when its lease expires or is revoked.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { isGeneratedName } from "#sdk/framework/generated-name.ts";
import { filterInSlices } from "#sdk/framework/time-slices.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret } from "#sdk/logical/effects/leased-secret.ts";
import { CONNECTIONS, isSelfManaged, readConnection, requireKnown } from "../config/connection-record.ts";
import type { DatabaseMount } from "../database-mount.ts";
import { pluginOf } from "../plugins/all.ts";
import { type RoleRecord, storedRoles } from "../roles/role.ts";
import { statementsOf } from "../statements/statement-list.ts";
import { newCredential } from "./new-credential.ts";
import { type AccountFacts, accountExists, lockAccount, revokeAccount } from "./revocation.ts";

export interface AccountPlan {
  readonly role: RoleRecord;
  readonly displayName: string;
  readonly password: string;
}

interface AccountRequest {
  readonly internal: AccountFacts;
  readonly plan: AccountPlan;
  readonly untilWallMs: number;
}

/** The credential as the database gets it, and as the client gets it. */
async function specOf(mount: DatabaseMount, { internal, plan, untilWallMs }: AccountRequest) {
  const { username, role } = internal;
  const { password, displayName } = plan;
  const { creation, rollback, credential: settings } = plan.role;
  const spec = { settings, username, displayName, role, password, untilWallMs };
  const made = await newCredential(mount.context, spec);
  const credentialSpec = {
    credential: made.values,
    statements: statementsOf(creation),
    rollbackStatements: statementsOf(rollback),
    untilWallMs,
  };
  return { credentialSpec, response: made.response };
}

/** For databases that choose the account name. */
export async function createUnnamed(
  mount: DatabaseMount,
  wanted: AccountRequest,
  externalCall: ExternalCall,
): Promise<JsonObject & { readonly username: string }> {
  const { connection, role } = wanted.internal;
  const { credentialSpec, response } = await specOf(mount, wanted);
  const { displayName, role: settings } = wanted.plan;
  // The plugin parses statements: Redis rules are also a JSON array.
  const texts = { statements: settings.creation, rollbackStatements: settings.rollback };
  const named = { ...credentialSpec, ...texts, role, displayName };
  const username = await mount.withDatabase(connection, externalCall, async (session) =>
    session.createNamed?.(named, externalCall.remainingMs()),
  );
  if (!username) throw new RejectedCallError("refused", "the plugin did not return the name of the account");
  return { username, ...response };
}

export const account = defineExternalSecret<DatabaseMount>()({
  name: "creds",
  terms(_mount, { role }: AccountFacts, cachedStorage) {
    const now = storedRoles.find(cachedStorage, role);
    return now && { ttlSeconds: now.defaultTtlSeconds, maxTtlSeconds: now.maxTtlSeconds };
  },
  async create(mount, wanted: AccountRequest, externalCall) {
    const { username, connection } = wanted.internal;
    const { credentialSpec, response } = await specOf(mount, wanted);
    await mount.withDatabase(connection, externalCall, (session) =>
      session.create({ ...credentialSpec, username }, externalCall.remainingMs()),
    );
    return { username, ...response };
  },
  exists: accountExists,
  listing: {
    /** Only static accounts log in to a self-managed connection. */
    connections: async (cachedStorage) =>
      filterInSlices(
        await cachedStorage.list(CONNECTIONS),
        (name) => !isSelfManaged(readConnection(cachedStorage, name)),
      ),
    names: (mount, connection, externalCall) =>
      mount.withDatabase(connection, externalCall, async (session) =>
        (await session.names?.())?.filter(isGeneratedName),
      ),
  },
  revoke: revokeAccount,
  lock: lockAccount,
  detectsAbsence: true,
  mayBeSlow: true,
  async renew(mount, { username, connection, role: name }, { untilWallMs }, externalCall) {
    const role = storedRoles.find(externalCall.cachedStorage, name);
    if (!role) throwInvalid(`error during renew: could not find role with name ${JSON.stringify(name)}`);
    const statements = role.connection === connection ? statementsOf(role.renewal) : [];
    const plugin = pluginOf(requireKnown(externalCall.cachedStorage, connection).plugin);
    if (!plugin.supportsExpiration && statements.length === 0) return;
    await mount.withDatabase(connection, externalCall, (session) =>
      session.extend({ username, statements, untilWallMs }, externalCall.remainingMs()),
    );
  },
});
