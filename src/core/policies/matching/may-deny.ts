// Whether deny rules can take away anything that other rules grant, for any identity. It errs toward yes.
import { prefixesOf, withoutLastSlashes } from "#lib/base/slashes.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { MountLayout } from "../../model/mount-layout.ts";
import { MAX_NAMESPACE_DEPTH } from "../../state/namespace-record.ts";
import { DENY, grantsSomething, LIST, NOTHING, SCAN } from "../capability-set.ts";
import type { Rule } from "../document/rule.ts";
import { overlap, type Paths } from "./restricting-policies.ts";

interface Holder {
  uses(paths: Paths): boolean;
  /** Whether a list or scan in `area` can have a row for one of `items`. */
  lists(area: string, items: Paths): boolean;
}

/** Stands for a template. Request paths cannot contain it. */
const ANY = "\0";
const CORE_MOUNTS = ["sys/", "auth/token/", "identity/"];
/** Every token can use these prefixes unless a rule denies them, in descendant namespaces too. */
const SELF_SERVICE = [
  "sys/wrapping/",
  "sys/internal/ui/",
  "sys/control-group/request",
  "identity/access/own",
];
/** Core objects with several paths: a deny rule at the first prefix can restrict a grant at the second. */
const CORE_ALIASES = [
  ["sys/auth/", "sys/auth/"],
  ["sys/auth/", "sys/mounts/auth/"],
  ["sys/namespaces/", "sys/namespaces/"],
  ["sys/policies/acl/", "sys/policies/detailed"],
  ["sys/replication/", "sys/site/take-over"],
  ["sys/storage/raft/snapshot-auto/", "sys/storage/raft/snapshot-auto/"],
  ["identity/mfa/", "identity/mfa/"],
  ["identity/mfa/", "sys/mfa/"],
] as const;

/**
 * A deny rule counts if the holder can make a request that consults it: for a path that it matches, or for
 * one that depends on such a path (`alsoDeniedBy`, list rows, inheritance). Each mount that the rule can
 * match determines those paths. They are known for KV and the core. Elsewhere, the whole mount counts.
 */
export async function mayDeny(
  added: readonly Rule[],
  held: readonly Rule[],
  layout: MountLayout,
): Promise<boolean> {
  const holder = holderOf(held);
  const namespaces = layout.namespaces.map((path) => path.toLowerCase());
  const mounts = layout.mounts.map(({ path, type }) => ({ path: path.toLowerCase(), type }));
  const known = [
    ...mounts.map(({ path }) => path),
    ...namespaces.flatMap((one) => CORE_MOUNTS.map((core) => one + core)),
  ];
  // A broker reads secrets in other mounts for its client, whose deny rules apply.
  const usesBroker = mounts.some(({ path, type }) => type === "broker" && holder.uses(under(path)));
  const pause = timeSlices();
  for (const deny of added.filter(({ capabilities }) => capabilities === DENY).flatMap(reachOf)) {
    const isMountCertain = known.some((path) => `${deny.text}/`.startsWith(path));
    if (holder.uses(isMountCertain ? deny : widestMountOf(deny))) return true;
    for (const namespace of namespaces) {
      if (restrictsCore(deny, namespace, holder)) return true;
      await pause();
    }
    for (const { path, type } of mounts) {
      if (overlap(deny, under(path)) && (usesBroker || restrictsEngine(deny, path, type, holder)))
        return true;
      await pause();
    }
  }
  return false;
}

function restrictsEngine(deny: Paths, mount: string, type: string, holder: Holder): boolean {
  if (type !== "kv") return holder.uses(under(mount));
  // In KV, only this route consults the rules of other paths.
  const detailed = `${mount}detailed-metadata/`;
  return [`${mount}metadata/`, detailed].some((area) => {
    const items = moved(deny, area, detailed);
    return items !== undefined && (holder.uses(items) || holder.lists(detailed, items));
  });
}

function restrictsCore(deny: Paths, namespace: string, holder: Holder): boolean {
  const local = moved(deny, namespace, "");
  if (!local) return false;
  const reaches = (prefix: string): boolean => overlap(local, under(prefix));
  if (SELF_SERVICE.some(reaches)) return true;
  // A request that acts in a descendant namespace obeys the rules for the same path there.
  return ["", ...prefixesOf(namespace, MAX_NAMESPACE_DEPTH)].some(
    (above) =>
      CORE_ALIASES.some(([denied, used]) => reaches(denied) && holder.uses(under(above + used))) ||
      CORE_MOUNTS.some((mount) => {
        const area = above + mount;
        const paths = moved(local, mount, area);
        // Identity objects are listed by name, by ID and under legacy paths.
        return (
          paths !== undefined &&
          (holder.uses(paths) || holder.lists(area, mount === "identity/" ? under(area) : paths))
        );
      }),
  );
}

function holderOf(rules: readonly Rule[]): Holder {
  const granting = rules.filter(({ capabilities }) => grantsSomething(capabilities));
  const granted = granting.flatMap(reachOf);
  const folders = granting
    .filter(({ capabilities }) => (capabilities & (LIST | SCAN)) !== NOTHING)
    .flatMap(reachOf)
    .filter(({ text, isPrefix }) => isPrefix || text.endsWith("/"));
  return {
    uses: (paths) => granted.some((grant) => overlap(paths, grant)),
    lists: (area, items) =>
      folders.some((one) => overlap(one, under(area)) && overlap(items, under(one.text))),
  };
}

function under(text: string): Paths {
  return { text, isPrefix: true };
}

/** The paths in the folder `from`, with `to` in its place. `undefined`: there are none. */
function moved(paths: Paths, from: string, to: string): Paths | undefined {
  if (!overlap(paths, under(from))) return undefined;
  const rest = paths.text.split("/").slice(from.split("/").length - 1);
  return { text: to + rest.join("/"), isPrefix: paths.isPrefix };
}

/** All paths that share the first segment, since any engine may be enabled there later. */
function widestMountOf(paths: Paths): Paths {
  const end = paths.text.indexOf("/");
  return end < 0 ? paths : under(paths.text.slice(0, end + 1));
}

/** Covers every template value, and the spellings that authorization also checks: case and a final slash. */
function reachOf(rule: Rule): Paths[] {
  const { parts, isPrefix, isTemplate, allowsSlashes } = rule.pattern;
  const written = parts.map((part) => (typeof part === "string" ? part : ANY)).join("");
  const lower = written.toLowerCase();
  const reach = (text: string, isOpen: boolean): Paths => ({ text, isPrefix: isOpen });
  if (isTemplate && allowsSlashes) return [reach(lower.slice(0, lower.indexOf(ANY)), true)];
  const text = lower
    .split("/")
    .map((segment) => (segment.includes(ANY) ? "+" : segment))
    .join("/");
  if (isPrefix) return [reach(text, true)];
  const bare = withoutLastSlashes(text);
  return [reach(bare, false), reach(`${bare}/`, false)];
}
