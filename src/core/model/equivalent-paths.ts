// A deny rule written for Vault also covers the paths that do the same job only in Coffer (`alsoDeniedBy`).
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { type Capability, isListOperation } from "#sdk/logical/operation.ts";
import type { Acl, AclQuestion, ListFilter, ListRule } from "./acl.ts";
import type { Route } from "./route.ts";

/** Vault's path for the same operation. @param path may start with namespaces above the route's mount */
export function equivalentPath(
  route: Route | undefined,
  path: string,
  operation: string,
): string | undefined {
  const map = route?.match?.path.alsoDeniedBy;
  if (!route || !map || operation === "read") return undefined;
  const { relative } = route;
  const mount = path.slice(0, path.length - relative.length);
  return mount + map(isListOperation(operation) ? relative : withoutLastSlashes(relative));
}

/** Only a wildcard allows the result. A rule that names Coffer's path was written for it, and prevails. */
export function withoutOwnSegment(path: string, original: string): string {
  const [segments, others] = [path.split("/"), original.split("/")];
  const at = segments.findIndex((segment, index) => segment !== others[index]);
  // Only the last character changes, so that a prefix such as `issue*` counts as a wildcard too.
  return segments.with(at, `${segments.at(at)?.slice(0, -1)}\0`).join("/");
}

/** Like a deny rule, the filters of Vault's list also apply to an equivalent that only a wildcard allows. */
export function equivalentFilters(
  acl: Acl,
  route: Route | undefined,
  question: AclQuestion,
): ListRule | undefined {
  const original = equivalentPath(route, question.path, question.operation);
  if (original === undefined) return undefined;
  // A page limit or control group must not make a rule look absent.
  const plain: AclQuestion = { ...question, isWithoutBody: true, isApproved: () => true };
  const filters = acl.listRule?.({ ...plain, path: original })?.filters ?? [];
  if (filters.length === 0 || !acl.allows({ ...plain, path: withoutOwnSegment(question.path, original) }))
    return undefined;
  const moved = (filter: ListFilter): ListFilter => ({
    ...filter,
    text: `${original} ${filter.text}`,
    pathOf: (_listPath, key) => filter.pathOf(original, key),
  });
  return { limit: 0, filters: filters.map(moved) };
}

const NOT_OPERATIONS: ReadonlySet<Capability> = new Set(["root", "deny", "sudo", "subscribe"]);

/** The capabilities on the path, without those that a deny rule on its equivalent removes. */
export function effectiveCapabilities(acl: Acl, route: Route | undefined, path: string): Capability[] {
  const kept = acl.capabilities(path).filter((capability) => {
    const equivalent = NOT_OPERATIONS.has(capability) ? undefined : equivalentPath(route, path, capability);
    if (equivalent === undefined) return true;
    // A list request gets its trailing slash before it is authorized.
    const slash = isListOperation(capability) && !path.endsWith("/") ? "/" : "";
    const [own, original] = [path + slash, equivalent + slash];
    return !(
      acl.denies?.(original, own) && acl.capabilities(withoutOwnSegment(own, original)).includes(capability)
    );
  });
  return kept.length > 0 ? kept : ["deny"];
}
