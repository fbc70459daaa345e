// sys/remount. The data of a mount is stored by its UUID, so a move is one write. It may have to wait until
// the tokens and leases of the old path are revoked, so clients poll the status.
import { assert } from "#lib/base/assert.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { findNamespace, requireNotDeniedIn, requireReachable } from "../model/other-namespaces.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { eventOfRequest } from "../state/event-record.ts";
import type { Transaction } from "../state/transaction.ts";
import { eventOfMount } from "./mount-info.ts";
import { type MountMove, migrationKey, migrationRecord } from "./mount-move.ts";
import { mountPath, requireFreeName } from "./mount-names.ts";
import type { Mounts } from "./mounts.ts";
import type { Place } from "./namespaces/locate.ts";

const MOVE = { from: text('Current path of the mount. Example: "auth/old"'), to: text("Path to move to.") };
const STATUS = { id: text("The migration_id that the move returned.") };

const QUEUED =
  "Mount move has been queued. Progress will be reported in Vault's server log, tagged with the returned migration_id";

const KEPT_MS = 24 * 3_600_000;
/** How many old statuses each move checks for cleanup. */
const MAX_CHECKED = 500;

export interface RemountPathOptions {
  mounts: Mounts;
  move: MountMove;
  placeOf(request: Request, path: string): Place;
}

export function remountPaths(options: RemountPathOptions): AnyPath<unknown>[] {
  return [
    systemPath(MOVE, {
      dataAtTop: true,
      pattern: "remount",
      // Policies name paths, so moving a secrets engine also changes who can use it.
      changesAccess: true,
      access: "sudo",
      writeEffect: "destroys",
      summary: "Move a mount to another path.",
      operations: { update: systemWrites((call) => remount(options, call)) },
    }),
    systemPath(STATUS, {
      pattern: "remount/status/:id",
      summary: "Status of a move.",
      operations: {
        read: systemReads((call) => statusOf(options.move, call)),
      },
    }),
  ];
}

async function remount(
  { mounts, move, placeOf }: RemountPathOptions,
  call: SystemWriteCall<typeof MOVE>,
): Promise<Response> {
  const { transaction, request } = call;
  const source = placeOf(request, `${call.fields.from ?? ""}/`);
  const target = placeOf(request, `${call.fields.to ?? ""}/`);
  const { namespace } = source;
  if (namespace !== target.namespace) throwInvalid("mounts cannot be moved to another namespace");
  requireReachable(call, source);
  const from = movable(source.path);
  const to = movable(target.path);
  const entry = mounts.forChange(transaction, namespace, from);
  if (!entry) throwInvalid(`no matching mount at "${from}"`);
  if (from.startsWith("auth/") !== to.startsWith("auth/")) {
    throwInvalid(`cannot remount to destination ${to}`);
  }
  const id = randomUuid();
  if (entry.kind === "auth" || mounts.hasLeases(entry))
    await move.begin(transaction, namespace, { id, entry, to });
  else await mounts.move(transaction, namespace, entry, to);
  await forgetOldMoves(move, transaction, namespace);
  const migration = { source: from, target: to, startedAtMs: transaction.nowMs };
  transaction.write(migrationRecord, migrationKey(namespace, id), migration);
  const metadata = { source_mount: from, target_mount: to, type: entry.type };
  // The event belongs to the mount's namespace, which may be below the request's.
  const system = mounts.at(namespace, "sys/");
  assert(system, "every namespace has a system mount");
  transaction.emitEvent(
    eventOfRequest(request, system, { type: eventOfMount(entry.kind, "move"), metadata }),
  );
  return { data: { migration_id: id }, warnings: [QUEUED] };
}

async function forgetOldMoves(move: MountMove, transaction: Transaction, namespace: string): Promise<void> {
  const prefix = migrationKey(namespace, "");
  for (const key of await transaction.keys(prefix, MAX_CHECKED)) {
    const startedAtMs = transaction.peek(migrationRecord, key)?.startedAtMs ?? 0;
    if (transaction.nowMs - startedAtMs < KEPT_MS) continue;
    if (!move.isInProgress(transaction, key.slice(prefix.length))) transaction.delete(key);
  }
}

function movable(given: string | undefined): string {
  if (!given) throwInvalid("both 'from' and 'to' path must be specified as a string");
  const isAuth = given.replace(/^\/+/, "").startsWith("auth/");
  const path = mountPath(given.replace(/^\/*(auth\/)?/, ""));
  if (isAuth && path === "token/") throwInvalid(`cannot remount "auth/${path}"`);
  if (!isAuth) requireFreeName(path, "remount");
  return isAuth ? `auth/${path}` : path;
}

/** A move that was requested in a parent namespace is stored in the namespace of its mount. */
async function statusOf(move: MountMove, call: SystemReadCall<typeof STATUS>): Promise<Response | undefined> {
  const { transaction, request } = call;
  const id = call.fields.id ?? "";
  const place = await findNamespace(transaction, request, (one) => transaction.has(migrationKey(one, id)));
  const migration = place && transaction.read(migrationRecord, migrationKey(place.namespace, id));
  if (!migration) return undefined;
  const below = place.namespacePath.slice(request.namespacePath?.length ?? 0);
  requireNotDeniedIn(call, place);
  const { source, target, failure } = migration;
  const isOver = !move.isInProgress(transaction, id);
  const status = isOver ? (failure === undefined ? "success" : "failure") : "in-progress";
  const info = {
    source_mount: below + source,
    status,
    target_mount: below + target,
    ...(failure !== undefined && { error: failure }),
  };
  return { data: { migration_id: id, migration_info: info } };
}
