// Reads the fields that say what a quota covers.
import { withoutSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { type MountEntry, pathFromRoot } from "../state/mount-entry.ts";
import { MAX_QUOTAS, type QuotaScope } from "../state/quota-scope.ts";
import type { Transaction } from "../state/transaction.ts";

/** @returns the mount that contains `path`, or the namespace that it names */
export type FindMount = (path: string, transaction: Transaction) => Limited;

type Limited = LimitedMount | LimitedNamespace | undefined;

interface LimitedNamespace {
  readonly namespacePath: string;
}

interface LimitedMount {
  readonly entry: Pick<MountEntry, "path" | "namespacePath">;
  readonly engine: Pick<AnyEngine, "paths">;
}

export const SCOPE_FIELDS = {
  name: text("Name of the quota."),
  path: text(
    'Mount path, or a path within a mount, optionally ending in "*". Empty applies to all requests.',
  ),
  inheritable: boolean(
    "For a namespace path, whether the quota also applies to its descendants. Always true without a path.",
  ),
  role: text("Role of the auth method at path. Only logins with this role are counted."),
};

/**
 * @param others the other quotas of the same type
 * @param isCaseless whether paths within a mount match in any case @throws VaultError invalid_request
 */
export function readScope(
  { name = "", path = "", role = "", inheritable }: FieldValues<typeof SCOPE_FIELDS>,
  others: readonly QuotaScope[],
  findMount: (path: string) => Limited,
  isCaseless = false,
): QuotaScope {
  const place = placeOf({ path, role }, findMount);
  const fold = (below: string): string => (isCaseless ? below.toLowerCase() : below);
  const duplicate = others.find(
    (one) =>
      one.mount === place.mount &&
      fold(one.below) === fold(place.below) &&
      (one.role ?? "").toLowerCase() === role.toLowerCase(),
  );
  if (duplicate)
    throwInvalid(
      `quota rule with similar properties exists under the name ${JSON.stringify(duplicate.name)}`,
    );
  if (others.length >= MAX_QUOTAS) throwInvalid(`name: at most ${MAX_QUOTAS} limits can be set`);
  return { name, ...place, inheritable: inheritableOf(inheritable, place) };
}

/** Global quotas always cover all namespaces; mount quotas are never inherited. */
function inheritableOf(
  given: boolean | undefined,
  { mount, isOfNamespace }: Pick<QuotaScope, "mount" | "isOfNamespace">,
): boolean {
  if (isOfNamespace) return given === true;
  const isGlobal = mount === "";
  if (given === true && !isGlobal) throwInvalid("only namespace quotas can be configured as inheritable");
  if (given === false && isGlobal) throwInvalid("all global quotas must be inheritable");
  return isGlobal;
}

function placeOf(
  { path: given, role }: { readonly path: string; readonly role: string },
  findMount: (path: string) => Limited,
): Pick<QuotaScope, "mount" | "below" | "role" | "isOfNamespace"> {
  const path = withoutSlashes(given);
  const found = path === "" ? undefined : findMount(`${path}/`);
  if (path !== "" && !found) throwInvalid(`invalid mount path ${JSON.stringify(`${path}/`)}`);
  if (found && !("entry" in found)) {
    if (role !== "") throwInvalid("role: a role-based quota requires path to be an auth mount");
    return { mount: found.namespacePath, below: "", isOfNamespace: true };
  }
  const mount = found ? pathFromRoot(found.entry) : "";
  const place = { mount, below: path.slice(mount.length) };
  if (role === "") return place;
  requireRoles(place, found);
  return { ...place, role };
}

function requireRoles({ mount, below }: Pick<QuotaScope, "mount" | "below">, found?: LimitedMount): void {
  if (below !== "")
    throwInvalid(
      "Quotas cannot contain both a path suffix and a role. If a role is provided, path must be a valid auth mount with a concept of roles",
    );
  const name = `Mount path ${JSON.stringify(mount)}`;
  if (!found?.entry.path.startsWith("auth/"))
    throwInvalid(
      `${name} is not a valid auth method and therefore unsuitable for use with role-based quotas`,
    );
  if (!found?.engine.paths.some(({ loginRole }) => loginRole))
    throwInvalid(`${name} does not support use with role-based quotas`);
}
