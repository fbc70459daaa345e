// sys/policies/acl and the older sys/policy.

import type { WallTime } from "#lib/base/clock.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import { type JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { requestedPage } from "#sdk/framework/list-names.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { givesAnyRight } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import {
  DEFAULT_POLICY,
  INTERNAL_POLICIES,
  normalizePolicyName,
  ROOT_POLICY,
} from "#sdk/logical/policy-names.ts";
import { isRestoring } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { compareKeys } from "#storage/kv-store.ts";
import { requireStoredPath } from "../../model/acl.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import { SYSTEM_MOUNT } from "../../state/mount-entry.ts";
import type { Policies } from "../policies.ts";
import type { PolicyRecord } from "../policy-record.ts";
import { deletePolicy, readForChange, storedNames, writePolicy } from "../policy-store.ts";
import { capabilityPaths, type RouteOf, type TokenLookup } from "./capability-paths.ts";
import {
  type ChangeInput,
  type PolicyChange,
  patchPolicy,
  policyFields,
  replacePolicy,
  type SentPolicy,
} from "./policy-change.ts";
import { resultantAclPath } from "./resultant-acl-path.ts";

const ROUTE: PolicyRoute = { stem: "sys/policies/acl/", textKey: "policy" };
const DETAILED_STEM = "sys/policies/detailed/acl/";
const OLD_FIELDS = { ...policyFields, rules: givesAnyRight(apiOnly(text("Deprecated: use `policy`."))) };
const OLD_ROUTE: PolicyRoute = { stem: "sys/policy/", textKey: "rules" };
const folderFields = { name: text("List only names under this prefix.") };
const summary = "ACL policies.";
const MAX_DETAILED_MIB = 32;

function aclPolicyPaths(policies: Policies): AnyPath<unknown>[] {
  const handlers = new PolicyHandlers(policies);
  return [...newPaths(handlers), ...detailedPaths(handlers), ...oldPaths(handlers)];
}

function newPaths(handlers: PolicyHandlers): AnyPath<unknown>[] {
  const list = systemReads(async (call) => withKeys(await handlers.names(call, ROUTE.stem)));
  return [
    systemPath({ pattern: "policies/acl", summary, operations: { list } }),
    systemPath(policyFields, {
      pattern: "policies/acl/:name*",
      changesAccess: true,
      takesBounds: true,
      recoversAsNewVersion: true,
      summary,
      operations: {
        read: systemReads((call) => handlers.read(call, ROUTE)),
        update: systemWrites((call) => handlers.write(call, ROUTE, replacePolicy)),
        // As in OpenBao, the response to a merge patch always has a body.
        patch: systemWrites(async (call) => (await handlers.write(call, ROUTE, patchPolicy)) ?? {}),
        delete: systemWrites((call) => handlers.remove(call, ROUTE)),
        list,
      },
    }),
  ];
}

function detailedPaths(handlers: PolicyHandlers): AnyPath<unknown>[] {
  const operations = { list: systemReads((call) => handlers.describeAll(call, DETAILED_STEM)) };
  return [
    systemPath({ pattern: "policies/detailed/acl", summary, operations }),
    systemPath(folderFields, { pattern: "policies/detailed/acl/:name*", summary, operations }),
  ];
}

function oldPaths(handlers: PolicyHandlers): AnyPath<unknown>[] {
  const list = systemReads(async (call) => {
    const response = withKeys(await handlers.names(call, OLD_ROUTE.stem));
    return response && { data: { ...response.data, policies: response.data.keys } };
  });
  return [
    systemPath({ dataAtTop: true, pattern: "policy", summary, operations: { read: list, list } }),
    systemPath(OLD_FIELDS, {
      dataAtTop: true,
      pattern: "policy/:name*",
      changesAccess: true,
      takesBounds: true,
      recoversAsNewVersion: true,
      summary,
      operations: {
        read: systemReads((call) => handlers.read(call, OLD_ROUTE)),
        update: systemWrites((call) => writeOld(handlers, call)),
        delete: systemWrites((call) => handlers.remove(call, OLD_ROUTE)),
        list,
      },
    }),
  ];
}

/** The old parameter `rules` is used when `policy` is missing. */
async function writeOld(
  handlers: PolicyHandlers,
  call: SystemWriteCall,
): ReturnType<PolicyHandlers["write"]> {
  const { policy, rules } = call.fields;
  if (policy || typeof rules !== "string" || rules === "")
    return await handlers.write(call, OLD_ROUTE, replacePolicy);
  const response = await handlers.write(call, OLD_ROUTE, (input) =>
    replacePolicy({ ...input, sent: { ...input.sent, policy: rules } }),
  );
  return { warnings: ["'rules' is deprecated, please use 'policy' instead", ...(response?.warnings ?? [])] };
}

/** `undefined` (404) for an empty list. */
function withKeys(keys: readonly string[]): { data: { keys: readonly string[] } } | undefined {
  return keys.length > 0 ? { data: { keys } } : undefined;
}

export function policyPaths(
  policies: Policies,
  needs: { tokens: TokenLookup; routeOf?: RouteOf },
): AnyPath<unknown>[] {
  return [
    ...aclPolicyPaths(policies),
    ...capabilityPaths(policies, needs.tokens, needs.routeOf),
    resultantAclPath(),
  ];
}

/**
 * Normalizes the policy name in a request's path, and checks the ACL again for it: otherwise a write to
 * "AdMiN" would bypass a deny for "admin" (GHSA-fg5x-7whg-6c28). @param stem the path up to the name @throws
 * VaultError
 */
function policyNameOf(call: SystemReadCall, stem: string, given: string | undefined): string {
  const name = normalizePolicyName(given ?? "");
  if (name === "") throwInvalid("missing policy name");
  requireStoredPath(call, stem + name);
  return name;
}

/** The same for a listing below `given`; empty: all policies. */
function policyFolderOf(call: SystemReadCall, stem: string, given: string | undefined): string {
  const name = normalizePolicyName((given ?? "").replace(/\/$/, ""));
  if (name === "") return "";
  requireStoredPath(call, `${stem}${name}/`);
  return `${name}/`;
}

/** A stored policy as the API shows it. @param textKey `policy`, or `rules` under the old path */
function policyResponse(record: PolicyRecord, textKey: "policy" | "rules", time: WallTime): JsonObject {
  return {
    name: record.name,
    [textKey]: record.text,
    version: record.version,
    cas_required: record.casRequired,
    // Template values can never add a wildcard to a rule.
    allow_wildcards_in_identity_templates: false,
    allow_slashes_in_identity_templates: record.allowsSlashes === true,
    exact_allowed_parameters: record.matchesExactly === true,
    ...(record.modifiedAtMs > 0 && { modified: new Date(record.modifiedAtMs).toISOString() }),
    ...(record.expiresAtMs !== undefined && {
      expiration: new Date(time.wallOf(record.expiresAtMs)).toISOString(),
    }),
  };
}

function inLogTime(sent: SentPolicy, time: WallTime): SentPolicy {
  const { expiration } = sent;
  return typeof expiration === "number" ? { ...sent, expiration: expiration - time.wallOf(0) } : sent;
}

/** Path up to the policy name, and the member that holds the text. */
interface PolicyRoute {
  stem: string;
  textKey: "policy" | "rules";
}

class PolicyHandlers {
  readonly #policies: Policies;

  constructor(policies: Policies) {
    this.#policies = policies;
  }

  read(call: SystemReadCall, route: PolicyRoute): Response | undefined {
    const name = policyNameOf(call, route.stem, nameIn(call));
    const record = this.#policies.current(call.request.namespace, name);
    return record && { data: policyResponse(record, route.textKey, call.transaction) };
  }

  /** @returns undefined when there are no warnings */
  async write(
    call: SystemWriteCall,
    route: PolicyRoute,
    change: (input: ChangeInput) => Promise<PolicyChange>,
  ): Promise<Response | undefined> {
    const given = nameIn(call) ?? "";
    const name = policyNameOf(call, route.stem, given);
    if (isFixed(name)) throwInvalid(`cannot update "${name}" policy`);
    const { namespace } = call.request;
    const stored = readForChange(call.transaction, namespace, name);
    // A recovery replaces whatever is stored.
    const sent = call.request.recovery ? { ...call.fields, cas: stored?.version ?? 0 } : call.fields;
    const { record, warnings } = await change({
      name,
      stored,
      sent: inLogTime(sent, call.transaction),
      nowMs: call.nowMs,
      isRestored: isRestoring(call.request),
    });
    writePolicy(call.transaction, namespace, record);
    call.emitEvent("policy/write", {
      dataPath: route.stem.slice(SYSTEM_MOUNT.length) + name,
      metadata: { name },
    });
    const all = name === given ? warnings : [`policy name was converted to ${name}`, ...warnings];
    return all.length > 0 ? { warnings: all } : undefined;
  }

  remove(call: SystemWriteCall, route: PolicyRoute): undefined {
    const name = policyNameOf(call, route.stem, nameIn(call));
    if (name === DEFAULT_POLICY) throwInvalid("cannot delete default policy");
    if (isFixed(name)) throwInvalid(`cannot delete "${name}" policy`);
    deletePolicy(call.transaction, call.request.namespace, name);
    call.emitEvent("policy/delete", {
      dataPath: route.stem.slice(SYSTEM_MOUNT.length) + name,
      metadata: { name },
    });
  }

  /** Names below the prefix in the path. Without a prefix, all names, with `root` last. */
  async names(call: SystemReadCall, stem: string): Promise<string[]> {
    const { namespace } = call.request;
    const folder = policyFolderOf(call, stem, nameIn(call));
    const stored = await storedNames(call.transaction, namespace, folder);
    const { after = "", limit = 0 } = call.operation === "list" ? requestedPage(call.request) : {};
    const pause = timeSlices();
    const names: string[] = [];
    for (const name of limit > 0 ? stored.sort(compareKeys) : stored) {
      await pause();
      if (compareKeys(name, after) <= 0 || !this.#policies.current(namespace, name)) continue;
      if (names.push(name) === limit) break;
    }
    return folder === "" && namespace === ROOT_NAMESPACE ? [...names, ROOT_POLICY] : names;
  }

  async describeAll(call: SystemReadCall, stem: string): Promise<Response | undefined> {
    const keys = await this.names(call, stem);
    if (keys.length === 0) return undefined;
    const info = Object.create(null);
    const pause = timeSlices();
    let length = 0;
    for (const name of keys) {
      await pause();
      const record = this.#policies.current(call.request.namespace, name);
      if (!record || call.acl?.denies?.(ROUTE.stem + name)) continue;
      // Encoding all texts in one turn would block the thread.
      const policy = new RawJson(encodeJson(record.text));
      length += policy.bytes.length;
      if (length > MAX_DETAILED_MIB * 2 ** 20)
        throwInvalid(`the policies exceed ${MAX_DETAILED_MIB} MiB: list a prefix, or read them individually`);
      info[name] = { ...policyResponse(record, "policy", call.transaction), policy };
    }
    return { data: { keys, key_info: info } };
  }
}

function nameIn(call: SystemReadCall): string | undefined {
  const { name } = call.fields;
  return typeof name === "string" ? name : undefined;
}

function isFixed(name: string): boolean {
  return name === ROOT_POLICY || INTERNAL_POLICIES.includes(name);
}
