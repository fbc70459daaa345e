// sys/internal/ui/credentials: the age and next rotation of credentials and keys, without their values. A row
// is shown only if the caller may read the path that it comes from.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { CredentialKind } from "#sdk/logical/effects/credential-kind.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { credentialPrefix, credentialRecord, isFailing, parsePlace } from "./credential-entry.ts";

type MountOf = (transaction: Transaction, namespace: string, accessor: string) => MountEntry | undefined;

/** Limit per response, since each record has to be decrypted. */
const MAX_SHOWN = 10_000;

export interface CredentialPathsOptions {
  readonly mountOf: MountOf;
  kindOf(mount: MountEntry, kind: string): CredentialKind<unknown> | undefined;
  /** The rows for keys and tokens, in the form of the response. */
  others(call: SystemReadCall): Promise<{ readonly rows: JsonObject[]; readonly isComplete: boolean }>;
}

export function credentialPaths(options: CredentialPathsOptions): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "internal/ui/credentials",
      summary: "Age and next rotation of credentials and keys.",
      operations: { read: systemReads((call) => describeAll(options, call)) },
    }),
  ];
}

async function describeAll(options: CredentialPathsOptions, call: SystemReadCall): Promise<Response> {
  const { transaction, request } = call;
  const { namespace } = request;
  const prefix = credentialPrefix(namespace);
  const { rows: credentials, isComplete } = await options.others(call);
  const pause = timeSlices();
  for await (const page of transaction.allKeys(prefix)) {
    for (const key of page) {
      await pause();
      const { accessor, kind, name } = parsePlace(namespace, key.slice(prefix.length));
      const mount = options.mountOf(transaction, namespace, accessor);
      const declared = mount && options.kindOf(mount, kind);
      if (!mount || !isVisible(call, mount, declared?.describedAt?.(name) ?? [])) continue;
      const entry = transaction.peek(credentialRecord, key);
      if (!entry) continue;
      const { changedAtWallMs, nextChangeWallMs } = entry;
      credentials.push({
        mount: mount.path,
        mount_type: mount.type,
        kind,
        name,
        changed: changedAtWallMs > 0 ? formatRfc3339(changedAtWallMs) : null,
        next_change: nextChangeWallMs === undefined ? null : formatRfc3339(nextChangeWallMs),
        is_refused: isFailing(entry),
        renew: renewal(mount, declared?.event?.(name).path, request.namespacePath),
      });
    }
    if (credentials.length >= MAX_SHOWN) return { data: { credentials, is_complete: false } };
  }
  return { data: { credentials, is_complete: isComplete } };
}

/** A credential that no path describes is shown to root only. */
function isVisible(call: SystemReadCall, mount: MountEntry, sources: readonly string[]): boolean {
  const mayRead = (path: string): boolean =>
    call.findRoute(path)?.match !== undefined && call.requests.check({ operation: "read", path });
  return call.caller?.isRoot === true || sources.some((path) => mayRead(mount.path + path));
}

/** The command that rotates the credential. */
function renewal({ path }: MountEntry, renewedAt: string | undefined, namespace = ""): string {
  return renewedAt === undefined ? "" : commandLine("vault write -f", { namespace }, path + renewedAt);
}
