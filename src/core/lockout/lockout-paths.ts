// sys/locked-users: lists the users that are locked out on this node, and unlocks them.
import { withoutAccents } from "#lib/base/accents.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { findNamespace, mayRevokeIn, nameOf } from "../model/other-namespaces.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { shownNamespace } from "../state/namespace-record.ts";
import type { Transaction } from "../state/transaction.ts";
import type { LockedNames } from "./failure-counters.ts";
import type { Lockout } from "./lockout.ts";

const FIELDS = {
  mount_accessor: text("Accessor of the auth method."),
  alias_identifier: text("Alias name of the locked user."),
};
type Call = SystemReadCall<typeof FIELDS>;

/** Whether the namespace has a mount with this accessor. */
type HasMount = (transaction: Transaction, namespace: string, accessor: string) => boolean;

export function lockoutPaths(lockout: Locks, hasMount: HasMount): AnyPath<unknown>[] {
  return [
    systemPath(FIELDS, {
      pattern: "locked-users",
      summary: "List the users that are locked out after failed logins.",
      operations: { read: systemReads((call) => readLocked(lockout, hasMount, call)) },
    }),
    systemPath(FIELDS, {
      pattern: "locked-users/:mount_accessor/unlock/:alias_identifier*",
      changesAccess: true,
      summary: "Unlock a user. Has no effect if the user is not locked out.",
      operations: {
        update: systemWrites((call) => unlock(lockout, hasMount, call)),
      },
    }),
  ];
}

type Locks = Pick<Lockout, "locked" | "unlock">;

async function readLocked(lockout: Locks, hasMount: HasMount, call: Call): Promise<Response> {
  const { fields, transaction, request } = call;
  const locked = await lockout.locked(transaction);
  const own = locked.filter(({ mount }) => hasMount(transaction, request.namespace, mount));
  return { data: describe(own, fields.mount_accessor, request) };
}

/** Also unlocks the normalized name, under which auth methods that ignore case and accents count failures. */
async function unlock(
  lockout: Locks,
  hasMount: HasMount,
  call: SystemWriteCall<typeof FIELDS>,
): Promise<undefined> {
  const { mount_accessor: mount = "", alias_identifier: name = "" } = call.fields;
  if (!hasMount(call.transaction, call.request.namespace, mount)) {
    const other = await findNamespace(
      call.transaction,
      call.token ?? call.request,
      (namespace, place) => hasMount(call.transaction, namespace, mount) && mayRevokeIn(call, place),
    );
    if (other) throwInvalid(`mount_accessor belongs to ${nameOf(other)}: unlock the user there`);
    // As in Vault, an unknown accessor is not an error.
    return;
  }
  for (const form of new Set([name, withoutAccents(name.toLowerCase())])) {
    await lockout.unlock(call.transaction, { mount, name: form });
  }
}

function describe(
  locked: readonly LockedNames[],
  accessor: string | undefined,
  request: Request,
): JsonObject {
  const shown = accessor
    ? [locked.find(({ mount }) => mount === accessor) ?? { mount: accessor, names: [] }]
    : locked;
  const total = shown.reduce((sum, { names }) => sum + names.length, 0);
  const mounts = shown.map(({ mount, names }) => ({
    mount_accessor: mount,
    counts: names.length,
    alias_identifiers: names.length > 0 ? names : null,
  }));
  const namespace = {
    ...shownNamespace(request),
    counts: total,
    mount_accessors: mounts,
  };
  return { by_namespace: [namespace], total };
}
