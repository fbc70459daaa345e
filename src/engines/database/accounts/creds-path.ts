// database/creds/:name

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { delegates } from "#sdk/logical/effects/delegated.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  isSelfManaged,
  readConnection,
  requireAllowed,
  requireConnection,
  requireCredentialType,
  widthOf,
} from "../config/connection-record.ts";
import type { DatabaseMount } from "../database-mount.ts";
import { pluginOf } from "../plugins/all.ts";
import { storedRoles } from "../roles/role.ts";
import { requireFilledPlaceholders } from "../statements/literal-placeholders.ts";
import { syntaxOf } from "../statements/sql-syntaxes.ts";
import { statementsOf } from "../statements/statement-list.ts";
import { type AccountPlan, account, createUnnamed } from "./account.ts";
import { accountName } from "./account-name.ts";
import type { AccountFacts } from "./revocation.ts";
import { needsNewAccount, usesPassword } from "./statement-intent.ts";

/** Allows for clock skew. */
const SPARE_MS = 5000;
const nameFields = { name: text("Name of the role.") };

const named = makesSecret(account, { prepare, commitOutcome });
/** A plugin that chooses the names of accounts returns the name. */
const unnamed = delegates<DatabaseMount, typeof nameFields, UnnamedMade>({
  ask: makeUnnamed,
  commitOutcome(mount, { prepared, data }, call) {
    const { connection, internal, ttlSeconds, maxTtlSeconds, renewable } = prepared;
    const grant = { kind: account.name, connection, internal, ttlSeconds, maxTtlSeconds, renewable };
    return { ...commitOutcome(mount, data, call), secret: grant };
  },
  async withdraw(mount, { prepared }, externalCall) {
    await account.revoke(mount, prepared.internal, externalCall);
  },
});

export const credsPath = definePath<DatabaseMount>()(nameFields, {
  pattern: "creds/:name",
  summary: "Generate dynamic credentials for a role.",
  operations: {
    read: {
      writes: true,
      isExternal: true,
      summary: "Create an account. It is deleted when its lease expires or is revoked.",
      run: (mount, call) => (namesAccounts(call) ? unnamed : named).run(mount, call as never),
    },
  },
});

interface UnnamedMade {
  readonly prepared: Awaited<ReturnType<typeof prepare>>;
  readonly data: JsonObject;
}

function namesAccounts({ cachedStorage, fields }: WriteCall<typeof nameFields>): boolean {
  const role = storedRoles.find(cachedStorage, fields.name ?? "");
  const connection = role && readConnection(cachedStorage, role.connection);
  return connection !== undefined && pluginOf(connection.plugin).namesAccounts === true;
}

async function makeUnnamed(
  mount: DatabaseMount,
  call: WriteCall<typeof nameFields>,
  externalCall: ExternalCall,
): Promise<UnnamedMade> {
  const prepared = await prepare(mount, call);
  const { limits, wallMs } = mount.context;
  const seconds = Math.min(
    prepared.ttlSeconds || limits.defaultTtlSeconds,
    prepared.maxTtlSeconds || limits.maxTtlSeconds,
  );
  const { plan, internal } = prepared;
  const { username, ...data } = await createUnnamed(
    mount,
    { plan, internal, untilWallMs: wallMs() + seconds * 1000 + SPARE_MS },
    externalCall,
  );
  return { prepared: { ...prepared, internal: { ...internal, username } }, data: { username, ...data } };
}

async function prepare(
  mount: DatabaseMount,
  { cachedStorage, fields, caller }: WriteCall<typeof nameFields>,
) {
  const { name = "" } = fields;
  const role = storedRoles.find(cachedStorage, name);
  if (!role) throwInvalid(`unknown role: ${name}`);
  const connection = requireConnection(cachedStorage, role.connection);
  requireAllowed(connection, name);
  requireCredentialType(connection, role.credential.type);
  if (isSelfManaged(connection)) throwInvalid("a self_managed connection only supports static roles");
  if (pluginOf(connection.plugin).needsStatements && statementsOf(role.creation).length === 0)
    throwInvalid("empty creation statements");
  requireFilledPlaceholders(
    { creation_statements: role.creation },
    { plugin: connection.plugin, credentialType: role.credential.type },
  );
  const { makePassword, wallMs } = mount.context;
  const displayName = caller?.displayName ?? "";
  const { username, isRandom } = await accountName(connection, { displayName, role: name }, wallMs());
  const { type, config } = role.credential;
  const password =
    type === "password" ? makePassword(config.password_policy || connection.passwordPolicy) : "";
  const creation = statementsOf(role.creation);
  const scopes = pluginOf(connection.plugin).scopesOf?.(creation);
  const internal: AccountFacts = {
    username,
    connection: role.connection,
    role: name,
    isRandom,
    revocation: role.revocation,
    setsPassword: usesPassword(creation),
    isNew: needsNewAccount(creation, syntaxOf(connection.plugin)),
    ...(role.locking !== "" && { locking: role.locking }),
    ...(scopes && { scopes }),
  };
  const plan: AccountPlan = { role, displayName, password };
  return {
    connection: role.connection,
    width: widthOf(connection),
    account: username,
    ttlSeconds: role.defaultTtlSeconds,
    maxTtlSeconds: role.maxTtlSeconds,
    renewable: true,
    internal,
    plan,
  };
}

function commitOutcome(
  _mount: DatabaseMount,
  data: JsonObject,
  { fields: { name = "" }, emitEvent }: WriteCall<typeof nameFields>,
): Response {
  emitEvent("database/creds-create", { isModified: false, metadata: { name } });
  return { data };
}
