// What this cluster has that did not come from the old server. A rule of the old server that reaches such an
// object meant another one, or nothing.
import type { Rule } from "#core/policies/document/rule.ts";
import { type MountEntry, pathFromRoot, storedMounts } from "#core/state/mount-entry.ts";
import { type NamespaceRecord, namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { matchesAtEnds } from "#lib/base/glob.ts";
import { resolvePolicyName } from "#sdk/logical/policy-names.ts";
import { storageKey } from "#storage/key-areas.ts";
import { BUILT_IN } from "../content/copy-mounts.ts";
import { FormerMounts } from "../content/former-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";
import { vaultMounts } from "../content/imported-mounts.ts";
import type { ImportedNamespace, PathCheck } from "./path-check.ts";
import { ownPolicies, TOKEN_ROLES } from "./policy-names.ts";
import { grantsBelow, grantsByName, isForAnyMount, systemFoldersOf } from "./policy-reach.ts";

export type OwnKind = "mount" | "namespace" | "policy" | "token role";
/** What the operator can do about an object. */
export type Remedy = (kind: OwnKind, name: string) => string;

interface OwnObject {
  readonly kind: OwnKind;
  readonly namespacePath: string;
  /** With a final slash for a mount or namespace. */
  readonly name: string;
  /** The folders of built-in mounts in which its name follows. */
  readonly folders: readonly string[];
}

type OldMount = Pick<PathCheck, "path" | "isNew">;

/** Not `roles/`: a caller who may write a role could already give it any policy. */
const ROLE_FOLDERS = ["auth/token/create/"];
const POLICY_FOLDERS = ["sys/policies/acl/", "sys/policy/"];

/** Checks for the mounts and namespaces. Empty if this cluster has none of its own. */
export async function ownPaths(
  { core }: ImportPart,
  all: readonly ImportedNamespace[],
  remedy: Remedy,
): Promise<PathCheck[]> {
  const [present, disabled] = [new Set<string>(), new Set<string>()];
  const old: OldMount[] = [];
  for (const { part, namespace } of all) {
    const former = await FormerMounts.of(part.vault, namespace);
    const mounts = await vaultMounts(part.vault, namespace);
    for (const { entry } of former.without(mounts)) disabled.add(entry.uuid);
    for (const { entry } of mounts) {
      present.add(entry.uuid);
      old.push({ path: pathFromRoot(entry), isNew: !former.hasTable(entry) });
    }
  }
  // A mount from -only or -keep stays enabled when the old server disables it.
  const isOwn = ({ uuid, type, lacksImportBase }: MountEntry): boolean =>
    !BUILT_IN.has(type) && !present.has(uuid) && (lacksImportBase || !disabled.has(uuid));
  const mounts = (await storedMounts(core.thread.store, core.thread.cache)).filter(isOwn);
  const imported = new Set(all.map(({ namespace }) => namespace?.id));
  const namespaces = (await storedNamespaces(core)).filter(
    ({ id, isClosing }) => !imported.has(id) && !isClosing,
  );
  return [...mounts.map(mountObject), ...namespaces.map(namespaceObject)].map((one) =>
    byPath(one, old, remedy),
  );
}

/** Checks for the token roles and policies that only this cluster has. Call after both are imported. */
export async function ownNames(part: ImportPart, remedy: Remedy): Promise<PathCheck[]> {
  const { namespacePath } = part.core;
  const roles = (await tokenRoles(part)).filter((name) => !part.vault.bytes(TOKEN_ROLES + name));
  const objects: OwnObject[] = [
    ...roles.map((name) => ({ kind: "token role", namespacePath, name, folders: ROLE_FOLDERS }) as const),
    ...(await ownPolicies(part)).map(
      (name) => ({ kind: "policy", namespacePath, name, folders: POLICY_FOLDERS }) as const,
    ),
  ];
  return objects.map((one) => ({
    path: namespacePath,
    isNew: false,
    faultOf: (rules, start) =>
      isNamed(one, rules, start) || (one.kind === "policy" && allowsPolicy(rules, one.name))
        ? faultFor(one, remedy)
        : undefined,
  }));
}

/** Whether a rule lists the policy among the allowed values of a parameter such as `token_policies`. */
function allowsPolicy(rules: readonly Rule[], name: string): boolean {
  return rules
    .flatMap(({ constraints }) => [...(constraints?.allowed ?? [])])
    .flatMap(([parameter, values]) => (parameter.endsWith("policies") ? values.join().split(",") : []))
    .some((value) => value !== "*" && matchesAtEnds(resolvePolicyName(value), name));
}

export async function tokenRoles({ core }: ImportPart): Promise<string[]> {
  const prefix = storageKey("token-role", core.namespace, "");
  const { result } = await core.run((transaction) => Array.fromAsync(transaction.allKeys(prefix)));
  return result.flat().map((key) => key.slice(prefix.length));
}

export async function storedNamespaces(core: ImportPart["core"]): Promise<NamespaceRecord[]> {
  const { result } = await core.run(async (transaction) => {
    const keys = (await Array.fromAsync(transaction.allKeys(namespaceKey("")))).flat();
    return keys.flatMap((key) => transaction.peek(namespaceRecord, key) ?? []);
  });
  return result;
}

function mountObject({ namespacePath = "", path }: MountEntry): OwnObject {
  return { kind: "mount", namespacePath, name: path, folders: systemFoldersOf(path) };
}

function namespaceObject({ path }: NamespaceRecord): OwnObject {
  const namespacePath = path.replace(/[^/]+\/$/, "");
  const folders = ["sys/namespaces/", "sys/namespaces/api-lock/lock/"];
  return { kind: "namespace", namespacePath, name: path.slice(namespacePath.length), folders };
}

/** @param old the old server's mounts */
function byPath(object: OwnObject, old: readonly OldMount[], remedy: Remedy): PathCheck {
  const path = object.namespacePath + object.name;
  const rivals = old.filter((one) => one.path.startsWith(path) || path.startsWith(one.path));
  const counts = (rule: Rule): boolean => rivals.length > 0 || !isForAnyMount(rule);
  return {
    path,
    isNew: rivals.some(({ isNew }) => isNew),
    faultOf: (rules, start) =>
      grantsBelow(rules, path.slice(start)).some(counts) || isNamed(object, rules, start)
        ? faultFor(object, remedy)
        : undefined,
  };
}

function isNamed(
  { namespacePath, name, folders }: OwnObject,
  rules: readonly Rule[],
  start: number,
): boolean {
  return folders.some((folder) => grantsByName(rules, namespacePath.slice(start) + folder, name));
}

function faultFor({ kind, namespacePath, name }: OwnObject, remedy: Remedy): string {
  return `would grant access to this cluster's own ${kind} ${namespacePath}${name}: ${remedy(kind, namespacePath + name)}`;
}
