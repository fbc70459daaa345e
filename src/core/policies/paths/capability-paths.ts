// sys/capabilities, capabilities-self and capabilities-accessor: what a token may do on given paths.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { Secret } from "#lib/base/secret.ts";
import { oneError, throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { policyNames, textList } from "#sdk/logical/fields/collections.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { normalizePolicyNames } from "#sdk/logical/policy-names.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Acl } from "../../model/acl.ts";
import { aclIn } from "../../model/acl-of-other-namespace.ts";
import { effectiveCapabilities } from "../../model/equivalent-paths.ts";
import { LimitedAcl } from "../../model/limited-acl.ts";
import { requireReachable } from "../../model/other-namespaces.ts";
import type { EntitySubject, PolicySubject } from "../../model/policy-subject.ts";
import type { Route } from "../../model/route.ts";
import { type SystemReadCall, systemPath, systemReads } from "../../model/system-path.ts";
import type { Transaction } from "../../state/transaction.ts";
import type { Policies } from "../policies.ts";
import type { Reason } from "../reason.ts";
import { policyPath, policySourcesOf } from "./policy-sources.ts";

const pathFields = {
  paths: textList("Paths to check."),
  path: apiOnly(textList("Deprecated: use `paths`.")),
  explain: boolean("Add `rules`: for each path, the policy rules that apply to it."),
};
const tokenFields = {
  ...pathFields,
  token: secretText("The token."),
  policies: policyNames("Instead of a token: policies to check."),
  entity_id: text(
    "Instead of a token: entity to check, including its groups. `policies` adds those of a login.",
  ),
};
const accessorFields = { ...pathFields, accessor: text("The token's accessor.") };

/** The limit of a request's path. */
const MAX_PATH_LENGTH = 32 * 1024;
/** Each path may match rules of many policies. */
const MAX_EXPLANATION_MIB = 8;

interface RequestedPaths {
  paths?: readonly string[] | undefined;
  path?: readonly string[] | undefined;
  explain?: boolean | undefined;
}

/** @param path relative to the request's namespace; it may start with a namespace below that one */
export type RouteOf = (request: Request, path: string) => Route | undefined;

/** The spelling under which the path's object is stored, if it differs. Policies apply to both. */
export function storedPathOf(route: Route | undefined, path: string): string | undefined {
  const stored = route?.match?.normalizedPath;
  return route && stored !== undefined
    ? path.slice(0, path.length - route.relative.length) + stored
    : undefined;
}

export function capabilityPaths(
  policies: Policies,
  tokens: TokenLookup,
  routeOf?: RouteOf,
): AnyPath<unknown>[] {
  const ofHolder: ResponseFor = (...asked) => responseFor({ policies, routeOf }, ...asked);
  return [
    systemPath(tokenFields, {
      dataAtTop: true,
      pattern: "capabilities-self",
      runsOn: "any",
      summary: "Capabilities of the calling token on paths.",
      operations: {
        update: systemReads<typeof tokenFields>(({ acl, fields, request, transaction }) => {
          if (!fields.explain || !request.token) return acl && respond(acl, { fields, request }, routeOf);
          const holder = tokens.byId(request.token, transaction);
          return andThen(holder, (found) => ofHolder(found, { fields, request }, "invalid token"));
        }),
      },
    }),
    systemPath(tokenFields, {
      dataAtTop: true,
      pattern: "capabilities",
      summary: "Capabilities of a token on paths.",
      operations: {
        update: systemReads<typeof tokenFields>((call): MaybePromise<Response> => {
          const { fields, transaction, request } = call;
          requirePaths(fields);
          const given = normalizePolicyNames(fields.policies ?? []);
          // A caller without the other token must be able to read the policies that the response reveals.
          requireReadable(call, given.map(policyPath));
          if (fields.entity_id) {
            requireReadable(call, [`identity/entity/id/${fields.entity_id}`]);
            const holder = tokens.ofEntity(request, fields.entity_id, given);
            // The ID may be that of an entity that was merged into this one.
            if (holder)
              requireReadable(call, [`identity/entity/id/${holder.entityId}`, ...policySourcesOf(holder)]);
            return ofHolder(holder, call, "invalid entity_id");
          }
          if (given.length > 0) return ofHolder({ ...inNamespaceOf(request), policies: given }, call, "");
          if (!fields.token) throwInvalid(oneError("missing token"));
          const holder = tokens.byId(Secret.ofText(fields.token), transaction);
          return andThen(holder, (found) => {
            const namespacePath = found?.namespacePath;
            if (found && namespacePath?.startsWith(request.namespacePath ?? ""))
              requireReachable(call, { namespace: found.namespace, namespacePath });
            return ofHolder(found, call, "invalid token");
          });
        }),
      },
    }),
    systemPath(accessorFields, {
      dataAtTop: true,
      pattern: "capabilities-accessor",
      summary: "Capabilities of the token with this accessor on paths.",
      operations: {
        update: systemReads<typeof accessorFields>((call): MaybePromise<Response> => {
          const { fields, transaction, request } = call;
          if (!fields.accessor) throwInvalid("missing accessor");
          requirePaths(fields);
          const holder = tokens.byAccessor(request.namespace, fields.accessor, transaction);
          return andThen(holder, (found) => {
            if (found && fields.explain) requireReadable(call, policySourcesOf(found), found);
            return ofHolder(found, call, "invalid accessor");
          });
        }),
      },
    }),
  ];
}

/** @param holder whose namespace the paths are in; default: that of the request @throws VaultError */
function requireReadable(
  { requests }: SystemReadCall,
  paths: readonly string[],
  holder?: PolicySubject,
): void {
  const at = holder && {
    namespace: { namespace: holder.namespace, namespacePath: holder.namespacePath ?? "" },
  };
  if (paths.every((path) => requests.check({ operation: "read", path, ...at }))) return;
  throw new VaultError(
    "permission_denied",
    "permission denied: this requires read on the entity and its policies",
  );
}

interface CapabilityQuery {
  readonly fields: RequestedPaths;
  readonly request: Request;
}

type ResponseFor = (
  holder: PolicySubject | undefined,
  asked: CapabilityQuery,
  missing: string,
) => Promise<Response>;

/** The subject's capabilities, relative to the request's namespace. */
async function responseFor(
  { policies, routeOf }: { readonly policies: Policies; readonly routeOf: RouteOf | undefined },
  ...[holder, { fields, request }, missing]: Parameters<ResponseFor>
): Promise<Response> {
  if (!holder) throwInvalid(oneError(missing));
  const { namespacePath: own = "" } = holder;
  const { namespacePath: requested = "" } = request;
  const acl = await loadAcl(policies, holder);
  const response = await respond(aclIn(acl, own, requested), { fields, request }, routeOf);
  if (!fields.explain) return response;
  const spellings = await byPath({ fields, request }, (path) => {
    // Only for a path that policies allow, because the spelling reveals a mount.
    const isDenied = (response.data as Record<string, string[]>)[path]?.includes("deny");
    return (!isDenied && storedPathOf(routeOf?.(request, path), path)) || null;
  });
  const stored = Object.entries(spellings).filter(([, other]) => other !== null);
  const data = { ...response.data, ...(stored.length > 0 && { stored_paths: Object.fromEntries(stored) }) };
  return withReasons({ data }, { fields, request }, (path) => {
    const full = requested + path;
    return full.startsWith(own) ? policies.reasonsFor(holder, full.slice(own.length)) : [];
  });
}

async function loadAcl(policies: Policies, holder: PolicySubject): Promise<Acl> {
  const full = holder.restrictingPolicies && { ...holder, policies: holder.restrictingPolicies };
  await policies.load(holder);
  if (!full) return policies.aclOf(holder);
  await policies.load(full);
  return new LimitedAcl(policies.aclOf(holder), policies.aclOf(full));
}

function requirePaths(fields: RequestedPaths): readonly string[] {
  const paths = fields.paths?.length ? fields.paths : (fields.path ?? []);
  if (paths.length === 0) throwInvalid("paths must be supplied");
  if (paths.some((path) => path.length > MAX_PATH_LENGTH))
    throwInvalid(`paths: a path exceeds the limit of ${MAX_PATH_LENGTH} characters`);
  return paths;
}

/** One member for each path, in time slices, since each path may be compared with thousands of rules. */
async function byPath(
  { fields, request }: CapabilityQuery,
  valueAt: (path: string) => JsonValue,
): Promise<Record<string, JsonValue>> {
  const pause = timeSlices(() => requireAwaited(request));
  const values: Record<string, JsonValue> = Object.create(null);
  for (const path of requirePaths(fields)) {
    await pause();
    values[path] = valueAt(path);
  }
  return values;
}

/**
 * One member for each path, its capabilities sorted as in Vault. A request for one path also gets them as
 * `capabilities`.
 */
async function respond(acl: Acl, asked: CapabilityQuery, routeOf: RouteOf | undefined): Promise<Response> {
  const paths = requirePaths(asked.fields);
  const data = await byPath(asked, (given) => {
    const path = given.replace(/^\/+/, "");
    return effectiveCapabilities(acl, routeOf?.(asked.request, path), path).sort();
  });
  const [only] = paths;
  if (paths.length === 1 && only !== undefined) data.capabilities = data[only] ?? [];
  return { data: data as JsonObject };
}

/** Only on request, since the keys of `data` are paths, and one of them might be called `rules`. */
async function withReasons(
  response: Response,
  asked: CapabilityQuery,
  reasonsOf: (path: string) => Reason[],
): Promise<Response> {
  let length = 0;
  const rules = await byPath(asked, (path) => {
    const reasons = reasonsOf(path).map((reason) => ({ ...reason }));
    length += JSON.stringify(reasons).length;
    if (length > MAX_EXPLANATION_MIB * 1024 * 1024)
      throwInvalid(`explain: the rules exceed the limit of ${MAX_EXPLANATION_MIB} MiB: request fewer paths`);
    return reasons;
  });
  return { data: { ...response.data, rules } as JsonObject };
}

/** `undefined`: there is no such token, or it has expired. */
export interface TokenLookup {
  byId(token: Secret, transaction: Transaction): MaybePromise<PolicySubject | undefined>;
  byAccessor(
    namespace: string,
    accessor: string,
    transaction: Transaction,
  ): MaybePromise<PolicySubject | undefined>;
  /**
   * @param policies the token's, in addition to the entity's
   * @returns `undefined`: the entity is deleted or disabled
   */
  ofEntity(
    place: Pick<Request, "namespace" | "namespacePath">,
    entityId: string,
    policies: readonly string[],
  ): EntitySubject | undefined;
}

function inNamespaceOf({
  namespace,
  namespacePath,
}: Pick<Request, "namespace" | "namespacePath">): Pick<PolicySubject, "namespace" | "namespacePath"> {
  return { namespace, namespacePath };
}
