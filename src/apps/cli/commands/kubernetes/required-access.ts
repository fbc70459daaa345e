// A service account's access to secrets: a policy, and a role that assigns it. Only computes the changes.
import type { Json, JsonObject } from "#lib/client/json-text.ts";

export interface WantedAccess {
  /** Name of the policy and the role, usually that of the service account. */
  readonly name: string;
  /** The user chose the name, and so accepts an existing policy that has it. */
  readonly isNamed: boolean;
  readonly namespace: string;
  readonly account: string;
  readonly paths: readonly string[];
  readonly audience: string | undefined;
  readonly period: string;
}

/** The records of the server; `undefined` where there is none. */
export interface PresentAccess {
  readonly policy: string | undefined;
  readonly role: JsonObject | undefined;
}

export interface AccessChange {
  /** The complete new text; `undefined` if it already has all rules. */
  readonly policy: string | undefined;
  /** Fields to write; `undefined` if nothing changes. */
  readonly role: JsonObject | undefined;
}

/** Keeps existing rules and fields. @throws Error when the role or the policy belongs to others */
export function accessChange(wanted: WantedAccess, present: PresentAccess): AccessChange {
  const role = changedRole(wanted, present.role);
  requireOwnPolicy(wanted, present);
  return { policy: changedPolicy(wanted.paths, present.policy), role };
}

/** Otherwise the pod would gain an unrelated policy, and that policy's users would gain the new paths. */
function requireOwnPolicy({ name, isNamed, paths }: WantedAccess, { policy, role }: PresentAccess): void {
  if (name === "default")
    throw new Error("every token has the policy default: choose another name with -name");
  const isAssigned = [role?.token_policies ?? []].flat().includes(name);
  if (policy === undefined || isNamed || isAssigned || policy === changedPolicy(paths)) return;
  throw new Error(
    `a policy named ${name} already exists: choose another name with -name, or pass -name=${name} to extend and assign it`,
  );
}

const RULE = /^\s*path\s+"([^"]+)"/gm;

function changedPolicy(paths: readonly string[], present = ""): string | undefined {
  const known = new Set([...present.matchAll(RULE)].map(([, path]) => path));
  const missing = paths.flatMap(rulesFor).filter(([path]) => !known.has(path));
  if (missing.length === 0) return undefined;
  const rules = missing.map(
    ([path, capabilities]) => `path ${JSON.stringify(path)} {\n  capabilities = [${capabilities}]\n}\n`,
  );
  return [...(present.trim() === "" ? [] : [`${present.trim()}\n`]), ...rules].join("\n");
}

/** Engines of version 2 list secrets below `metadata/`, which templates of a whole folder read. */
function rulesFor(path: string): [path: string, capabilities: string][] {
  const rule: [string, string] = [path, '"read", "list"'];
  return path.includes("/data/") ? [rule, [path.replace("/data/", "/metadata/"), '"list"']] : [rule];
}

function changedRole(
  { name, namespace, account, audience, period }: WantedAccess,
  present: JsonObject | undefined,
): JsonObject | undefined {
  const binding = {
    bound_service_account_names: [account],
    bound_service_account_namespaces: [namespace],
  };
  const asked = audience === undefined ? {} : { audience };
  if (!present) return { ...binding, ...asked, token_policies: [name], token_period: period };
  for (const [field, value] of Object.entries(binding)) {
    if (isSame(present[field], value)) continue;
    const bound = [present.bound_service_account_namespaces, present.bound_service_account_names];
    throw new Error(
      `the role ${name} belongs to ${bound.map((texts) => [texts].flat().join(",")).join("/")}: choose another name with -name`,
    );
  }
  const policies = [present.token_policies ?? []].flat();
  const change = {
    ...(!policies.includes(name) && { token_policies: [...policies, name] }),
    ...(audience !== undefined && present.audience !== audience && asked),
  };
  return Object.keys(change).length === 0 ? undefined : change;
}

function isSame(a: Json | undefined, b: readonly string[]): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
