// static-roles/:name and static-creds/:name of every engine whose cloud has users with access keys
import { refuse, VaultError } from "#lib/base/vault-error.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import {
  describeRotation,
  NO_ROTATION,
  ROTATION_FIELDS,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import { type CredentialKind, changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall } from "#sdk/logical/path.ts";
import type { Reply } from "#sdk/logical/reply.ts";
import type { KeyedMount } from "./credentials.ts";
import { newWish, nextReplacementMs, requireIdle } from "./key-changes.ts";
import { ringOf } from "./key-ring.ts";
import { owners, STATIC, staticRoles } from "./static-user-record.ts";

const nameFields = { name: text("Name of the role.") };
const fields = {
  ...nameFields,
  username: text("Name of an existing user. Only this role should manage the user's access keys."),
  ...ROTATION_FIELDS,
};
type RoleFields = typeof fields;

const MIN_PERIOD_SECONDS = 60;

/** @param credential as `staticUserCredential` makes it. @param connection the name of the cloud's queue */
export function staticUserPaths<M extends KeyedMount>(
  credential: CredentialKind<M>,
  connection: string,
): AnyPath<M>[] {
  return [
    namesPath<M>({
      pattern: "static-roles",
      summary: "Names of all static roles.",
      list: ({ settings, fields: page }) => staticRoles.list(settings, page),
    }),
    definePath<M>()(fields, {
      pattern: "static-roles/:name",
      takesBounds: true,
      summary: "A static role: rotates the access key of an existing user.",
      exists: (_mount, { settings, fields: { name = "" } }) => staticRoles.has(settings, name),
      operations: {
        read: reads((_mount, call) => describeRole(call), {
          summary: "Read a static role, without its secret.",
        }),
        update: changesCredential<M, RoleFields>(
          credential,
          {
            prepare: (mount, call) => saveRole(mount, call, connection),
            settle: (_mount, call) => describeRole(call),
            undo: forgetRole,
          },
          { summary: "Create or change a static role. A new role creates an access key for the user." },
        ),
        delete: changesCredential<M, RoleFields>(
          credential,
          { prepare: (mount, call) => endKeys(mount, call, connection), settle: forgetRole },
          { summary: "Delete a static role, and the access keys that it has created." },
        ),
      },
    }),
    definePath<M>()(nameFields, {
      pattern: "static-creds/:name",
      summary: "The current access key of a static role.",
      operations: { read: reads(showCredential, { summary: "Read the access key and its secret." }) },
    }),
  ];
}

function describeRole({
  settings,
  credentials,
  fields: { name = "" },
}: ReadCall<RoleFields>): Reply | undefined {
  const role = staticRoles.find(settings, name);
  if (!role) return undefined;
  const credential = credentials.find(STATIC, name);
  const ring = ringOf(credential?.current);
  const next = nextReplacementMs(ring, role.rotation, ring.current?.madeAtMs ?? 0);
  return {
    data: {
      name,
      username: role.username,
      ...describeRotation(role.rotation),
      ...(ring.current && { last_vault_rotation: new Date(ring.current.madeAtMs).toISOString() }),
      ...(next !== undefined && { next_vault_rotation: new Date(next).toISOString() }),
    },
  };
}

function saveRole(
  { context }: KeyedMount,
  call: WriteCall<RoleFields>,
  connection: string,
): CredentialChange | undefined {
  const { settings, credentials, fields: sent } = call;
  const { name = "" } = sent;
  const before = staticRoles.find(settings, name);
  const username = sent.username ?? before?.username ?? "";
  if (username === "") refuse('missing "username" parameter');
  if (before && before.username !== username) {
    refuse("username cannot be changed: delete the static role and create another one");
  }
  const rotation = withRotationFields(before?.rotation ?? NO_ROTATION, sent);
  if (rotation.periodSeconds === 0 && rotation.cron === "") refuse('missing "rotation_period" parameter');
  if (rotation.cron === "" && rotation.periodSeconds < MIN_PERIOD_SECONDS) {
    refuse(`role rotation period out of range: must be ${MIN_PERIOD_SECONDS} seconds or more`);
  }
  requireOnlyRole(call, username);
  owners.write(settings, username, { role: name });
  staticRoles.write(settings, name, { username, rotation });
  if (!before) return { name, connection, next: newWish(context, "rotate") };
  credentials.reschedule(STATIC, name);
  return undefined;
}

/** Two roles would delete each other's keys. */
function requireOnlyRole({ settings, fields: { name } }: WriteCall<RoleFields>, username: string): void {
  const owner = owners.find(settings, username);
  if (owner && owner.role !== name)
    refuse(`the static role ${JSON.stringify(owner.role)} already manages this user`);
}

function endKeys(
  { context }: KeyedMount,
  call: WriteCall<RoleFields>,
  connection: string,
): CredentialChange | undefined {
  const { name = "" } = call.fields;
  const credential = call.credentials.find(STATIC, name);
  if (!staticRoles.find(call.settings, name)) return undefined;
  requireIdle(credential);
  return { name, connection, next: newWish(context, "end") };
}

function forgetRole(
  _mount: KeyedMount,
  { settings, credentials, fields: { name = "" } }: WriteCall<RoleFields>,
): undefined {
  const role = staticRoles.find(settings, name);
  if (role) owners.delete(settings, role.username);
  staticRoles.delete(settings, name);
  credentials.delete(STATIC, name);
}

function showCredential(
  _mount: KeyedMount,
  { settings, credentials, fields: { name = "" } }: ReadCall<typeof nameFields>,
): Reply | undefined {
  const role = staticRoles.find(settings, name);
  if (!role) return undefined;
  const ring = ringOf(credentials.find(STATIC, name)?.current);
  if (!ring.current)
    throw new VaultError(
      "not_found",
      "the cloud does not accept the new access key of this role yet: try again soon",
    );
  const next = nextReplacementMs(ring, role.rotation, ring.current.madeAtMs);
  return {
    data: {
      access_key: ring.current.id,
      secret_key: ring.current.secret,
      ...(next !== undefined && { expiration: new Date(next).toISOString() }),
    },
  };
}
