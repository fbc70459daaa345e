// static-roles/:name and static-creds/:name of every engine whose cloud has users with access keys
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import {
  describeRotation,
  NO_ROTATION,
  ROTATION_FIELDS,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import { changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { KeyCredential, KeyedMount } from "./credentials.ts";
import { newIntent, nextReplacementMs, requireIdle } from "./key-changes.ts";
import { ringOf, wishOf } from "./key-ring.ts";
import { owners, STATIC, staticRoles } from "./static-user-record.ts";

const nameFields = { name: text("Name of the role.") };
const fields = {
  ...nameFields,
  username: text("Name of an existing user. Only this role should manage the user's access keys."),
  ...ROTATION_FIELDS,
};
type RoleFields = typeof fields;

const MIN_PERIOD_SECONDS = 60;

/** @param credential from `staticUserCredential`. @param connection the name of the cloud's queue */
export function staticUserPaths<M extends KeyedMount>(
  credential: KeyCredential<M>,
  connection: string,
): AnyPath<M>[] {
  return [
    namesPath<M>({
      pattern: "static-roles",
      summary: "Names of all static roles.",
      list: ({ cachedStorage, fields: page }) => staticRoles.list(cachedStorage, page),
    }),
    definePath<M>()(fields, {
      pattern: "static-roles/:name",
      keepsOmitted: true,
      takesBounds: true,
      summary: "A static role: rotates the access key of an existing user.",
      exists: (_mount, { cachedStorage, fields: { name = "" } }) => staticRoles.has(cachedStorage, name),
      operations: {
        read: reads((_mount, call) => describeRole(call), {
          summary: "Read a static role, without its secret.",
        }),
        update: changesCredential<M, RoleFields>(
          credential,
          {
            async prepare(mount, call) {
              if (saveRole(call) === "changed") return undefined;
              const { name = "" } = call.fields;
              const survey = await credential.survey(mount, name, call);
              if (survey?.keyIds.length) call.warn(takeoverWarning(survey.keyIds));
              return { name, connection, next: newIntent(mount.context, "rotate", survey) };
            },
            commitOutcome(_mount, call) {
              if (ringOf(call.credentials.find(STATIC, call.fields.name ?? "")?.current).survey)
                call.warn("the access key is being created in the background");
              return describeRole(call);
            },
            undo: forgetRole,
          },
          { summary: "Create or change a static role. A new role creates an access key for the user." },
        ),
        delete: changesCredential<M, RoleFields>(
          credential,
          { prepare: (mount, call) => endKeys(mount, call, connection), commitOutcome: forgetRole },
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

/** A user can have only two keys, so a rotation needs the places of the keys that the user had before. */
function takeoverWarning(keyIds: readonly string[]): string {
  const when = keyIds.length > 1 ? "the inactive one now, and the other" : "it";
  return `the role takes over the user's existing access keys (${keyIds.join(", ")}): Coffer deletes ${when} at the next rotation`;
}

function describeRole({
  cachedStorage,
  credentials,
  fields: { name = "" },
}: ReadCall<RoleFields>): Response | undefined {
  const role = staticRoles.find(cachedStorage, name);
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

function saveRole(call: WriteCall<RoleFields>): "created" | "changed" {
  const { cachedStorage, credentials, fields: sent } = call;
  const { name = "" } = sent;
  const before = staticRoles.find(cachedStorage, name);
  const username = sent.username ?? before?.username ?? "";
  if (username === "") throwInvalid('missing "username" parameter');
  if (before && before.username !== username) {
    throwInvalid("username cannot be changed: delete the static role and create another one");
  }
  const rotation = withRotationFields(before?.rotation ?? NO_ROTATION, sent);
  if (rotation.periodSeconds === 0 && rotation.cron === "")
    throwInvalid('missing "rotation_period" parameter');
  if (rotation.cron === "" && rotation.periodSeconds < MIN_PERIOD_SECONDS) {
    throwInvalid(`role rotation period out of range: must be ${MIN_PERIOD_SECONDS} seconds or more`);
  }
  requireOnlyRole(call, username);
  owners.write(cachedStorage, username, { role: name });
  staticRoles.write(cachedStorage, name, { username, rotation });
  if (!before) return "created";
  credentials.reschedule(STATIC, name);
  return "changed";
}

/** Two roles would delete each other's keys. */
function requireOnlyRole({ cachedStorage, fields: { name } }: WriteCall<RoleFields>, username: string): void {
  const owner = owners.find(cachedStorage, username);
  if (owner && owner.role !== name)
    throwInvalid(`the static role ${JSON.stringify(owner.role)} already manages this user`);
}

function endKeys(
  { context }: KeyedMount,
  call: WriteCall<RoleFields>,
  connection: string,
): CredentialChange | undefined {
  const { name = "" } = call.fields;
  const credential = call.credentials.find(STATIC, name);
  if (!staticRoles.find(call.cachedStorage, name)) return undefined;
  if (!credential?.isRejected) requireIdle(credential);
  // The change that this replaces may have created a key.
  const survey = credential?.next && wishOf(credential.next)?.survey;
  return { name, connection, next: newIntent(context, "end", survey), isDeletion: true };
}

function forgetRole(
  _mount: KeyedMount,
  { cachedStorage, credentials, fields: { name = "" } }: WriteCall<RoleFields>,
): undefined {
  const role = staticRoles.find(cachedStorage, name);
  if (role) owners.delete(cachedStorage, role.username);
  staticRoles.delete(cachedStorage, name);
  credentials.delete(STATIC, name);
}

function showCredential(
  _mount: KeyedMount,
  { cachedStorage, credentials, fields: { name = "" } }: ReadCall<typeof nameFields>,
): Response | undefined {
  const role = staticRoles.find(cachedStorage, name);
  if (!role) return undefined;
  const stored = credentials.find(STATIC, name)?.current;
  const ring = ringOf(stored);
  if (stored && !ring.current && !ring.candidate && !ring.survey)
    throw new VaultError(
      "not_found",
      "an interrupted deletion removed the access keys of this role: delete the role again",
    );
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
