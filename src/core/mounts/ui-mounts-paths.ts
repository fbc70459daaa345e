// sys/internal/ui/mounts: the mounts that the caller may reach, and the preflight request of `vault kv`
// commands and templates. Needs no token, but the response depends on it.

import type { RawJson } from "#lib/base/json/raw-json.ts";
import { NOT_MOUNTED, permissionDenied } from "#lib/base/permission-denied.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { MemberEncoder } from "#sdk/framework/encoded-members.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { aclIn } from "../model/acl-of-other-namespace.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { type MountEntry, pathFromRoot } from "../state/mount-entry.ts";
import { requireNamespaceUnlocked } from "../state/namespace-record.ts";
import { mountInfo, publicInfo, shownPath } from "./mount-info.ts";
import type { Mounts } from "./mounts.ts";
import type { Place } from "./namespaces/locate.ts";

interface ShownMount {
  readonly entry: MountEntry;
  /** False: the mount is only listed, because its `listing_visibility` is `unauth`. */
  readonly isReachable: boolean;
}

export async function shownMounts(
  mounts: Mounts,
  { transaction, request, acl }: SystemReadCall,
): Promise<ShownMount[]> {
  const all = await mounts.all(transaction, request.namespace);
  const checked = await mapInSlices(all, (entry) => ({
    entry,
    isReachable: acl?.mayReachBelow(entry.path) === true,
  }));
  return checked.filter(
    ({ entry, isReachable }) => isReachable || entry.config.listingVisibility === "unauth",
  );
}

const FIELDS = { path: text("Path whose mount to return.") };

export interface UiMountDependencies {
  /** The place of a requested path, and the mount that contains it. `undefined`: nothing is there. */
  mountOf(request: SystemReadCall["request"], path: string): { place: Place; entry: MountEntry | undefined };
}

export function uiMountsPaths(mounts: Mounts, needs: UiMountDependencies): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "internal/ui/mounts",
      access: "none",
      optionalAuth: true,
      summary: "The mounts that the caller can access.",
      operations: { read: systemReads((call) => visible(mounts, call)) },
    }),
    systemPath(FIELDS, {
      pattern: "internal/ui/mounts/:path*",
      runsOn: "any",
      access: "none",
      optionalAuth: true,
      summary: "The mount that contains a path.",
      operations: {
        read: systemReads((call) => preflight(mounts, needs, call)),
      },
    }),
  ];
}

async function visible(mounts: Mounts, call: SystemReadCall): Promise<Response> {
  const shown = { auth: {} as Record<string, RawJson>, secret: {} as Record<string, RawJson> };
  // The web UI preselects the first login tab, which a newly listed method must not take over.
  const listedAt = ({ entry }: ShownMount): number => (entry.kind === "auth" && entry.config.listedAtMs) || 0;
  const all = (await shownMounts(mounts, call)).sort((a, b) => listedAt(a) - listedAt(b));
  const encoder = new MemberEncoder("mounts");
  for (const { entry, isReachable } of all) {
    const { kind, type } = entry;
    const info = isReachable
      ? mountInfo(entry, mounts.isMountable(kind, type), mounts.setTtlsOf(entry))
      : publicInfo(entry);
    shown[kind][shownPath(entry)] = await encoder.encode(info);
  }
  return { data: shown };
}

function preflight(
  mounts: Mounts,
  needs: UiMountDependencies,
  call: SystemReadCall<typeof FIELDS>,
): Response {
  const path = withoutLastSlashes(call.fields.path ?? "");
  const { place, entry } = needs.mountOf(call.request, `${path}/`);
  const { namespacePath = "" } = call.request;
  if (!call.acl) throw permissionDenied("no token");
  const acl = aclIn(call.acl, namespacePath, place.namespacePath);
  if (acl.problem) throw new VaultError("permission_denied", `permission denied: ${acl.problem}`);
  // A caller who may access the path also learns that nothing is mounted there.
  if (!entry && acl.mayReachBelow(place.path)) {
    const reason = `preflight capability check returned 403: nothing is mounted at "${path}/"`;
    throw new VaultError("permission_denied", reason, { cause: NOT_MOUNTED });
  }
  if (!entry || !acl.mayReachBelow(entry.path)) {
    throw new VaultError(
      "permission_denied",
      `preflight capability check returned 403, please ensure client's policies grant access to path "${path}/"`,
    );
  }
  const info = mountInfo(entry, mounts.isMountable(entry.kind, entry.type), mounts.setTtlsOf(entry));
  const below = place.namespacePath.slice(namespacePath.length);
  if (below !== "") requireNamespaceUnlocked(call.transaction, place.namespacePath);
  const data = { ...info, path: pathFromRoot(entry).slice(namespacePath.length) };
  return { data: below === "" ? data : { ...data, namespace_prefix: below } };
}
