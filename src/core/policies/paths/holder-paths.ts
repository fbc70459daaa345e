// sys/internal/ui/holders: who has a capability on a path, and by which rules. sys/internal/ui/rules: all
// rules that apply to an entity. All policies of a holder are evaluated together, as for a request.
// A holder is shown only if the caller may read its record and everything that its permissions come from.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { Capability } from "#sdk/logical/operation.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Requests } from "../../model/dispatcher.ts";
import type { PolicySubject } from "../../model/policy-subject.ts";
import type { NamespaceRef } from "../../model/services.ts";
import { type SystemReadCall, systemPath, systemReads } from "../../model/system-path.ts";
import { namespacesDownTo } from "../../state/namespace-record.ts";
import type { Transaction } from "../../state/transaction.ts";
import type { Policies } from "../policies.ts";
import { policySourcesOf } from "./policy-sources.ts";

export interface KnownSubject {
  readonly kind: "entity" | "group" | "login";
  /** Name to display. `*`: every user who logs in there. */
  readonly name: string;
  /** Its API path. */
  readonly path: string;
  /** API paths of the other records that give it policies: its groups and users. */
  readonly sources: readonly string[];
  readonly holder: PolicySubject;
}

/** Everything that can have policies: entities, groups, users, roles and the clients of engines. */
export interface SubjectSource {
  /** An entity appears once for each of its logins, and a token role once for each policy. */
  all(transaction: Transaction, namespace: string): AsyncIterable<KnownSubject>;
  /** Includes the policies from the entity's logins. `undefined`: the entity was deleted or disabled */
  entity(transaction: Transaction, namespace: string, id: string): KnownSubject | undefined;
}

const MAX_HOLDERS = 1000;
const MAX_CHECKED = 50_000;

const whoFields = {
  path: text("API path to check."),
  capability: text("Capability to look for. Default: read."),
};
const entityFields = { entity_id: text("Entity ID.") };

export function holderPaths(policies: Policies, source: SubjectSource): AnyPath<unknown>[] {
  return [
    systemPath(whoFields, {
      pattern: "internal/ui/holders",
      summary: "List who has a capability on a path, and which rules grant it.",
      operations: {
        read: systemReads((call) => findHolders(policies, source, call)),
      },
    }),
    systemPath(entityFields, {
      pattern: "internal/ui/rules",
      summary: "List all policy rules of an entity, including those of its groups and logins.",
      operations: {
        read: systemReads((call) => rulesOfEntity(policies, source, call)),
      },
    }),
  ];
}

function rulesOfEntity(
  policies: Policies,
  source: SubjectSource,
  { fields, transaction, request, requests }: SystemReadCall<typeof entityFields>,
): Response {
  const { entity_id: id = "" } = fields;
  const { namespace, namespacePath = "" } = request;
  // Checked first, so that the error does not reveal whether the entity exists.
  if (!requests.check({ operation: "read", path: `identity/entity/id/${id}` }))
    throw permissionDenied("no read on the entity");
  const known = source.entity(transaction, namespace, id) ?? throwInvalid("invalid entity_id");
  if (!visibility(requests, { namespace, namespacePath })(known))
    throw new VaultError(
      "permission_denied",
      "permission denied: this requires read on the entity's groups, users, policies and access requests",
    );
  const rules = policies.rulesOf(known.holder).map((rule) => ({ ...rule }));
  return { data: { policies: known.holder.policies, rules } as unknown as JsonObject };
}

/** Whether the caller may read every record that a holder's permissions come from. */
function visibility(requests: Requests, namespace: Required<NamespaceRef>): (known: KnownSubject) => boolean {
  const verdicts = new Map<string, boolean>();
  const check = (path: string): boolean => requests.check({ operation: "read", path, namespace });
  const mayRead = (path: string): boolean => {
    if (!verdicts.has(path)) verdicts.set(path, check(path));
    return verdicts.get(path) === true;
  };
  return ({ path, sources, holder }) =>
    check(path) && sources.every(mayRead) && policySourcesOf(holder).every(mayRead);
}

async function findHolders(
  policies: Policies,
  source: SubjectSource,
  { fields, transaction, request, requests }: SystemReadCall<typeof whoFields>,
): Promise<Response> {
  const { path = "", capability = "read" } = fields;
  if (path === "") throwInvalid("path must be supplied");
  const holders: JsonObject[] = [];
  const found = new Set<string>();
  let checked = 0;
  const pause = timeSlices(() => requireAwaited(request));
  const fromRoot = (request.namespacePath ?? "") + path;
  // This flag does not depend on the path, so it reveals nothing about hidden holders' permissions.
  let isComplete = true;
  for await (const { isVisible, place, ...known } of holdersOver(
    source,
    { transaction, requests },
    fromRoot,
  )) {
    const { kind, name, path: at, holder } = known;
    await pause();
    if (++checked > MAX_CHECKED || holders.length === MAX_HOLDERS)
      return { data: { holders, is_complete: false } };
    isComplete &&= isVisible;
    if (!isVisible || found.has(place.namespacePath + at)) continue;
    const own = fromRoot.slice(place.namespacePath.length);
    await policies.load(holder);
    const allowed = policies.aclOf(holder).capabilities(own);
    if (allowed.includes("root" as Capability) || allowed.includes(capability as Capability)) {
      found.add(place.namespacePath + at);
      const rules = policies.reasonsFor(holder, own).map((rule) => ({ ...rule }));
      const isElsewhere = place.namespace !== request.namespace;
      const elsewhere = isElsewhere && { namespace_path: place.namespacePath };
      holders.push({ kind, name, path: at, ...elsewhere, rules } as unknown as JsonObject);
    }
  }
  return { data: { holders, is_complete: isComplete } };
}

/** Policies of the path's namespace and its ancestors can allow it. @param path relative to the root */
async function* holdersOver(
  source: SubjectSource,
  { transaction, requests }: Pick<SystemReadCall, "transaction" | "requests">,
  path: string,
) {
  for (const place of namespacesDownTo(transaction, path)) {
    const isVisible = visibility(requests, place);
    for await (const known of source.all(transaction, place.namespace))
      yield { ...known, place, isVisible: isVisible(known) };
  }
}
