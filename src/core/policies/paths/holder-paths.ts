// sys/internal/ui/holders: who has a capability on a path, and by which rules. sys/internal/ui/rules: all
// rules that apply to an entity. All policies of a holder are evaluated together, as for a request.
// A holder is shown only if the caller may read its record and everything that its permissions come from.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Requests } from "../../model/dispatcher.ts";
import type { PolicySubject } from "../../model/policy-subject.ts";
import type { NamespaceRef } from "../../model/services.ts";
import { type SystemReadCall, systemPath, systemReads } from "../../model/system-path.ts";
import { namespacesDownTo } from "../../state/namespace-record.ts";
import type { Transaction } from "../../state/transaction.ts";
import type { Policies } from "../policies.ts";
import { type RouteOf, storedPathOf } from "./capability-paths.ts";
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
  /** The API path that reveals it, if that is not `path`. */
  readonly listedAt?: string;
  /** Its tokens can have other policies than `holder`. */
  readonly isDecidedAtLogin?: boolean;
  /** Its tokens can have an entity, whose values for templated rules `holder` lacks. */
  readonly lacksEntity?: boolean;
  /** The logins of an entity whose policies `holder` includes. */
  readonly logins?: readonly KnownLogin[];
}

/** A new login through an alias. */
export interface KnownLogin {
  readonly name: string;
  readonly mountPath: string;
  /** Token policies, without those of the entity. */
  readonly policies: readonly string[];
  /** API paths of the records that assign them. */
  readonly sources: readonly string[];
  /** False: the login can get other policies. */
  readonly isComplete: boolean;
}

export interface ReportScope {
  readonly transaction: Transaction;
  readonly namespace: string;
  /** Whether the caller may read an API path of that namespace. */
  mayRead(path: string): boolean;
}

/** Everything that can have policies: entities, groups, users, roles and the clients of engines. */
export interface SubjectSource {
  /** An entity appears once for each of its logins, and a token role once for each policy. */
  all(scope: ReportScope): AsyncIterable<KnownSubject>;
  /** Includes the policies from the entity's logins. `undefined`: the entity was deleted or disabled */
  entity(scope: ReportScope, id: string): Promise<KnownSubject | undefined>;
}

const MAX_HOLDERS = 1000;
const OPERATIONS = ["create", "read", "update", "patch", "delete", "list", "scan", "recover"] as const;
/** Holders are listed regardless of constraints and approvals. */
const ANY_REQUEST = {
  parameters: new Map<string, never>(),
  isWithoutBody: true,
  wrapTtlSeconds: undefined,
  needsSudo: false,
  isApproved: () => true,
} as const;
const MAX_CHECKED = 50_000;

const whoFields = {
  path: text("API path to check."),
  capability: text("Capability to look for. Default: read."),
};
const entityFields = { entity_id: text("Entity ID.") };

export function holderPaths(
  policies: Policies,
  source: SubjectSource,
  routeOf?: RouteOf,
): AnyPath<unknown>[] {
  return [
    systemPath(whoFields, {
      pattern: "internal/ui/holders",
      summary: "List who has a capability on a path, and which rules grant it.",
      operations: {
        read: systemReads((call) => findHolders(policies, source, call, routeOf)),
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

async function rulesOfEntity(
  policies: Policies,
  source: SubjectSource,
  { fields, transaction, request, requests }: SystemReadCall<typeof entityFields>,
): Promise<Response> {
  const { entity_id: id = "" } = fields;
  const { namespace, namespacePath = "" } = request;
  // Checked first, so that the error does not reveal whether the entity exists.
  if (!requests.check({ operation: "read", path: `identity/entity/id/${id}` }))
    throw permissionDenied("no read on the entity");
  const { mayRead, isVisible } = visibility(requests, { namespace, namespacePath });
  const known =
    (await source.entity({ transaction, namespace, mayRead }, id)) ?? throwInvalid("invalid entity_id");
  if (!isVisible(known))
    throw new VaultError(
      "permission_denied",
      "permission denied: this requires read on the entity's groups, users, policies and access requests",
    );
  const rules = policies.rulesOf(known.holder).map((rule) => ({ ...rule }));
  const logins = (known.logins ?? []).map(({ name, mountPath, policies, isComplete }) => ({
    name,
    mount_path: mountPath,
    policies,
    is_complete: isComplete,
  }));
  return { data: { policies: known.holder.policies, rules, logins } as unknown as JsonObject };
}

/** Whether the caller may read every record that a holder's permissions come from. */
function visibility(requests: Requests, namespace: Required<NamespaceRef>) {
  const verdicts = new Map<string, boolean>();
  const check = (path: string): boolean => requests.check({ operation: "read", path, namespace });
  const mayRead = (path: string): boolean => {
    if (!verdicts.has(path)) verdicts.set(path, check(path));
    return verdicts.get(path) === true;
  };
  const isVisible = ({ path, listedAt = path, sources, holder }: KnownSubject): boolean =>
    check(listedAt) && sources.every(mayRead) && policySourcesOf(holder).every(mayRead);
  return { mayRead, isVisible };
}

async function findHolders(
  policies: Policies,
  source: SubjectSource,
  { fields, transaction, request, requests }: SystemReadCall<typeof whoFields>,
  routeOf: RouteOf | undefined,
): Promise<Response> {
  const { path = "", capability = "read" } = fields;
  if (path === "") throwInvalid("path must be supplied");
  const found = new FoundHolders(policies, capability, request.namespace);
  let checked = 0;
  const pause = timeSlices(() => requireAwaited(request));
  const fromRoot = (request.namespacePath ?? "") + path;
  const stored = (request.namespacePath ?? "") + (storedPathOf(routeOf?.(request, path), path) ?? path);
  // This flag does not depend on the path, so it reveals nothing about hidden holders' permissions.
  let isComplete = true;
  for await (const { isVisible, place, ...known } of holdersOver(
    source,
    { transaction, requests },
    fromRoot,
  )) {
    await pause();
    if (++checked > MAX_CHECKED || found.size === MAX_HOLDERS) return found.response(false);
    isComplete &&= isVisible;
    if (isVisible) await found.check(known, place, { given: fromRoot, stored });
  }
  return found.response(isComplete);
}

/** One row for each subject, keyed by its path from the root namespace. */
class FoundHolders {
  readonly #holders = new Map<string, JsonObject>();
  readonly #undecided = new Map<string, JsonObject>();
  readonly #policies: Policies;
  readonly #capability: string;
  readonly #namespace: string;

  constructor(policies: Policies, capability: string, namespace: string) {
    this.#policies = policies;
    this.#capability = capability;
    this.#namespace = namespace;
  }

  get size(): number {
    return this.#holders.size;
  }

  /** @param paths the spellings that policies must allow, relative to the root */
  async check(
    known: KnownSubject,
    { namespace, namespacePath }: Required<NamespaceRef>,
    paths: { readonly given: string; readonly stored: string },
  ): Promise<void> {
    const { kind, name, path, holder, logins } = known;
    const key = namespacePath + path;
    const earlier = this.#holders.get(key);
    if (earlier && !logins) return;
    const own = paths.given.slice(namespacePath.length);
    const row = { kind, name, path, ...(namespace !== this.#namespace && { namespace_path: namespacePath }) };
    await this.#policies.load(holder);
    if (
      !this.#allows(holder, own) ||
      !this.#allowsStored(holder, own, paths.stored.slice(namespacePath.length))
    ) {
      // Limited separately, so that these rows do not displace known holders.
      if (this.#undecided.size < MAX_HOLDERS && this.#isUndecided(known, own)) this.#undecided.set(key, row);
      return;
    }
    const rules = earlier?.rules ?? this.#policies.reasonsFor(holder, own).map((rule) => ({ ...rule }));
    const mounts = logins && [
      ...((earlier?.auth_paths ?? []) as string[]),
      ...logins.map((one) => one.mountPath),
    ];
    this.#holders.set(key, {
      ...row,
      ...(mounts && { auth_paths: [...new Set(mounts)] }),
      rules,
    } as JsonObject);
    this.#undecided.delete(key);
  }

  response(isComplete: boolean): Response {
    const undecided = [...this.#undecided.values()];
    return {
      data: {
        holders: [...this.#holders.values()],
        ...(undecided.length > 0 && { decided_at_login: undecided }),
        is_complete: isComplete && undecided.length === 0,
      },
    };
  }

  #allows(holder: PolicySubject, path: string): boolean {
    return this.#policies
      .aclOf(holder)
      .capabilities(path)
      .some((word) => word === "root" || word === this.#capability);
  }

  #allowsStored(holder: PolicySubject, requestedPath: string, path: string): boolean {
    if (this.#allows(holder, path)) return true;
    const operation = OPERATIONS.find((one) => one === this.#capability);
    return (
      operation !== undefined &&
      this.#policies.aclOf(holder).allows({ ...ANY_REQUEST, operation, path, requestedPath })
    );
  }

  #isUndecided({ isDecidedAtLogin, lacksEntity, holder }: KnownSubject, path: string): boolean {
    if (isDecidedAtLogin) return true;
    return lacksEntity === true && this.#policies.dependsOnEntity(holder, path, this.#capability);
  }
}

/** Policies of the path's namespace and its ancestors can allow it. @param path relative to the root */
async function* holdersOver(
  source: SubjectSource,
  { transaction, requests }: Pick<SystemReadCall, "transaction" | "requests">,
  path: string,
) {
  for (const place of namespacesDownTo(transaction, path)) {
    const { mayRead, isVisible } = visibility(requests, place);
    for await (const known of source.all({ transaction, namespace: place.namespace, mayRead }))
      yield { ...known, place, isVisible: isVisible(known) };
  }
}
