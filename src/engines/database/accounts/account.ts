// An account that was created for a role and exists until its lease ends.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { refuse } from "#lib/base/vault-error.ts";
import { renderName } from "#lib/templates/render-name.ts";
import { isMadeName } from "#sdk/framework/made-name.ts";
import { type Act, RefusedAct } from "#sdk/logical/effects/act.ts";
import { defineOutsideSecret } from "#sdk/logical/effects/leased-secret.ts";
import {
  CONNECTIONS,
  type ConnectionRecord,
  isSelfManaged,
  readConnection,
  requireKnown,
} from "../config/connection-record.ts";
import type { DatabaseMount } from "../database-mount.ts";
import { pluginOf } from "../plugins/all.ts";
import { type RoleRecord, storedRoles } from "../roles/role.ts";
import { statementsOf } from "../statements/statement-list.ts";
import { newCredential } from "./new-credential.ts";

/** Stored with the lease. */
export interface AccountFacts extends JsonObject {
  readonly username: string;
  readonly connection: string;
  readonly role: string;
  /** For the time after the role was deleted. */
  readonly revocation: readonly string[];
}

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
  return { credentialSpec, answer: made.answer };
}

/** Of a database that names the account itself. */
export async function createUnnamed(
  mount: DatabaseMount,
  wanted: AccountRequest,
  act: Act,
): Promise<JsonObject & { readonly username: string }> {
  const { connection, role } = wanted.internal;
  const { credentialSpec, answer } = await specOf(mount, wanted);
  const { displayName, role: settings } = wanted.plan;
  // What a statement is, the program says: rules of Redis are a JSON array too.
  const texts = { statements: settings.creation, rollbackStatements: settings.rollback };
  const named = { ...credentialSpec, ...texts, role, displayName };
  const username = await mount.withDatabase(connection, act, async (session) =>
    session.createNamed?.(named, act.remainingMs()),
  );
  if (!username) throw new RefusedAct("refused", "the plugin did not return the name of the account");
  return { username, ...answer };
}

export const account = defineOutsideSecret<DatabaseMount>()({
  name: "creds",
  terms(_mount, { role }: AccountFacts, settings) {
    const now = storedRoles.find(settings, role);
    return now && { ttlSeconds: now.defaultTtlSeconds, maxTtlSeconds: now.maxTtlSeconds };
  },
  async create(mount, wanted: AccountRequest, act) {
    const { username, connection } = wanted.internal;
    const { credentialSpec, answer } = await specOf(mount, wanted);
    await mount.withDatabase(connection, act, (session) =>
      session.create({ ...credentialSpec, username }, act.remainingMs()),
    );
    return { username, ...answer };
  },
  exists: (mount, { username, connection }, act) =>
    mount.withDatabase(connection, act, (session) => session.exists(username)),
  listing: {
    /** To a self-managed one, only static accounts log in. */
    connections: async (settings) =>
      (await settings.list(CONNECTIONS)).filter((name) => !isSelfManaged(readConnection(settings, name))),
    names: (mount, connection, act) =>
      mount.withDatabase(connection, act, async (session) => (await session.names?.())?.filter(isMadeName)),
  },
  revoke(mount, { username, connection, role, revocation }, act) {
    const now = storedRoles.find(act.settings, role);
    // Statements of a role that has moved are for another database.
    const statements = statementsOf(now?.connection === connection ? now.revocation : revocation);
    return mount.withDatabase(connection, act, async (session) => {
      // Another server may have been asked before.
      const isThere = await session.exists(username);
      const outcome = await session.drop(username, statements, act.remainingMs());
      return isThere ? (outcome ?? undefined) : "absent";
    });
  },
  async renew(mount, { username, connection, role: name }, { untilWallMs }, act) {
    const role = storedRoles.find(act.settings, name);
    if (!role) refuse(`error during renew: could not find role with name ${JSON.stringify(name)}`);
    const statements = role.connection === connection ? statementsOf(role.renewal) : [];
    const plugin = pluginOf(requireKnown(act.settings, connection).plugin);
    if (!plugin.supportsExpiration && statements.length === 0) return;
    await mount.withDatabase(connection, act, (session) =>
      session.extend({ username, statements, untilWallMs }, act.remainingMs()),
    );
  },
});

export async function accountName(
  { plugin, details }: ConnectionRecord,
  { displayName, role }: { displayName: string; role: string },
  wallMs: number,
): Promise<string> {
  if (pluginOf(plugin).namesAccounts) return "";
  const template = String(details.username_template ?? "") || pluginOf(plugin).defaultName;
  const name = await renderName(template, { DisplayName: displayName, RoleName: role }, wallMs);
  return name || refuse("username_template: the resulting name is empty");
}
