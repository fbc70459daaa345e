// sys/internal/ui/resultant-acl: the rules of the caller, for user interfaces.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { boolean } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Acl } from "../../model/acl.ts";
import { LimitedAcl } from "../../model/limited-acl.ts";
import { systemPath, systemReads } from "../../model/system-path.ts";
import { DENY, wordsOf } from "../capability-set.ts";
import type { Constraints, ParameterValue, ParameterValues } from "../document/rule.ts";
import { AclWithGrants } from "../matching/acl-with-grants.ts";
import { CompiledAcl } from "../matching/compiled-acl.ts";
import type { Grant } from "../matching/grant.ts";

/** The order in this path's response, which differs from sys/capabilities. */
const ORDER = [
  "create",
  "delete",
  "list",
  "read",
  "sudo",
  "update",
  "patch",
  "scan",
  "subscribe",
  "recover",
  "deny",
];

const FIELDS = { wildcards: boolean("Also list rules with a `+` segment, in `glob_paths`.") };

export function resultantAclPath(): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: "internal/ui/resultant-acl",
    summary: "The caller's own rules.",
    operations: { read: systemReads(({ acl, fields }) => acl && { data: describe(acl, fields.wildcards) }) },
  });
}

function describe(acl: Acl, withWildcards = false): JsonObject {
  if (acl.isRoot) return { root: true };
  const exact: Record<string, JsonValue> = Object.create(null);
  const glob: Record<string, JsonValue> = Object.create(null);
  const add = (part: Acl, isShown: (grant: Grant) => boolean = () => true): void => {
    if (!(part instanceof CompiledAcl)) return;
    for (const [path, grant] of part.rules.exact) if (isShown(grant)) exact[path] = describeGrant(grant);
    // As in Vault, rules with `+` are omitted by default.
    for (const { pieces, text, grant } of part.rules.wildcards) {
      if ((withWildcards || pieces.length === 0) && isShown(grant)) glob[text] = describeGrant(grant);
    }
  };
  if (acl instanceof AclWithGrants) {
    for (const grant of acl.granted) add(grant.acl.scope);
    add(acl.own);
  } else if (acl instanceof LimitedAcl) {
    add(acl.limited);
    add(acl.full, ({ capabilities }) => capabilities === DENY);
  } else add(acl);
  return { root: false, exact_paths: exact as JsonObject, glob_paths: glob as JsonObject };
}

function describeGrant({ capabilities, constraints, eventTypes = [] }: Grant): JsonObject {
  const words = wordsOf(capabilities).sort((a, b) => ORDER.indexOf(a) - ORDER.indexOf(b));
  return {
    capabilities: words,
    ...(eventTypes.length > 0 && { subscribe_event_types: eventTypes }),
    ...(constraints && describeConstraints(constraints)),
  };
}

/** Whole seconds, rounded so that a limit never looks weaker than it is. */
function describeConstraints(constraints: Constraints): JsonObject {
  const { allowed, denied, required, minWrappingTtlSeconds: min, maxWrappingTtlSeconds: max } = constraints;
  const { list, factors } = constraints;
  return {
    ...(list?.limit && { pagination_limit: list.limit }),
    ...(list?.filters[0] && { list_scan_response_keys_filter_path: list.filters[0].text }),
    ...(factors && { control_group: { factors: factors.map(({ name }) => ({ name })) } }),
    ...(allowed.size > 0 && { allowed_parameters: describeValues(allowed) }),
    ...(denied.size > 0 && { denied_parameters: describeValues(denied) }),
    ...(required.size > 0 && { required_parameters: [...required] }),
    ...(min > 0 && { min_wrapping_ttl: Math.ceil(min) }),
    ...(max > 0 && { max_wrapping_ttl: Math.floor(max) }),
  };
}

function describeValues(values: ParameterValues): JsonObject {
  const described: Record<string, readonly ParameterValue[]> = Object.create(null);
  for (const [name, listed] of values) described[name] = listed;
  return described;
}
