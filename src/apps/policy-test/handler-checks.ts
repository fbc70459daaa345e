// The policy checks that handlers add after a request is authorized. Handlers need stored data and cannot run
// here, so test/unit/apps/policy-test/handler-checks.test.ts compares these with the real ones.
import { type Acl, requireNoneDenied, requireStoredPath, requireSudoToTune } from "#core/model/acl.ts";
import type { AccessCheck } from "#core/model/authorize.ts";
import { hasSudo } from "#core/model/given-policies.ts";
import { MAX_MOUNT_SEGMENTS, type Route } from "#core/model/route.ts";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { prefixesOf, withoutLastSlashes } from "#lib/base/slashes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import { ROOT_POLICY, resolvePolicyName } from "#sdk/logical/policy-names.ts";
import { type HandlerCheck, isHashed, type Objection, type Question } from "./evaluator.ts";
import type { Routes } from "./routes.ts";

export const MOUNT_LOOKUP = "sys/internal/ui/mounts/";

/** `undefined`: authorization alone decides the request. */
export function handlerCheckOf(
  question: Question,
  route: Route | undefined,
  routes: Routes,
): HandlerCheck | undefined {
  const { path, operation, policies } = question;
  if (!route?.match || operation === "help" || policies.includes(ROOT_POLICY)) return undefined;
  if (path.startsWith(MOUNT_LOOKUP) && path !== MOUNT_LOOKUP) return mountLookup(question, routes);
  if (/^sys\/(policy|policies\/acl)\//.test(path) && path !== path.toLowerCase())
    return denying((acl, { request }) =>
      requireStoredPath({ acl, request, needsSudo: false }, path.toLowerCase()),
    );
  const fields: Fields = route.match.path.fields;
  if (path.startsWith("sys/mounts/auth/")) return authMountCheck(question, fields);
  const createsToken = path.startsWith("auth/token/create");
  const objection = createsToken ? privilegedOption(question, fields) : assignedPolicies(question, fields);
  if (!objection) return undefined;
  return {
    rejection: createsToken ? "failed" : "denied",
    needsSudo: true,
    run: (acl, check) => (hasSudo(acl, check, fields) ? undefined : objection),
  };
}

function authMountCheck({ path, operation }: Question, fields: Fields): HandlerCheck {
  const own = withoutLastSlashes(path).replace("mounts/", "");
  const tuned = operation === "update" ? /^sys\/(.+\/)tune$/.exec(own)?.[1] : undefined;
  return denying((acl, { request }) => {
    requireNoneDenied({ acl, request }, [own]);
    if (tuned) requireSudoToTune({ acl, request }, tuned, fields);
  });
}

/** The first request of every `kv` command. An undeclared mount can be at any prefix of the path. */
function mountLookup(question: Question, routes: Routes): HandlerCheck {
  const path = withoutLastSlashes(question.path.slice(MOUNT_LOOKUP.length));
  const declared = routes.mountOf({ ...question, path })?.path;
  const mounts = declared
    ? [declared]
    : prefixesOf(`${path}/`, MAX_MOUNT_SEGMENTS).filter((one) => one !== "auth/");
  return { ...anyAccessTo(mounts), isOnlyCause: declared !== undefined };
}

export function anyAccessTo(mounts: readonly string[]): HandlerCheck {
  const objection = { verdict: "deny", reason: "no rule grants access to the mount" } as const;
  return {
    rejection: "denied",
    run: (acl) => (mounts.some((one) => acl.mayReachBelow(one)) ? undefined : objection),
  };
}

function denying(enforce: (acl: Acl, check: AccessCheck) => void): HandlerCheck {
  return {
    rejection: "denied",
    run(acl, check) {
      try {
        enforce(acl, check);
        return undefined;
      } catch (error) {
        if (!(error instanceof VaultError) || error.code !== "permission_denied") throw error;
        return { verdict: "deny", reason: String(error.cause) };
      }
    },
  };
}

/** Why creating this token needs `sudo`. */
function privilegedOption(question: Question, fields: Fields): Objection | undefined {
  const { parameters, home, namespacePath, issuedPolicies, tokenPolicies = question.policies } = question;
  if (home !== namespacePath) return needsSudo("a token in a child namespace");
  // A role decides whether the token is an orphan, and normally lists its policies.
  const hasRole = "role_name" in fields;
  const option = (name: string, isSet: (value: unknown) => boolean): Objection | undefined =>
    isUnsetHash(parameters, name) ? undefined : objectionTo(question, fields, name, isSet);
  const mayExceed = (names: unknown): boolean => exceeds(names, tokenPolicies);
  const requested = option("policies", mayExceed);
  const found = [
    option("id", () => parameters.id !== ""),
    option("period", (period) => period !== "" && parseDurationSeconds(String(period)) !== 0),
    hasRole ? undefined : option("no_parent", Boolean),
    hasRole || issuedPolicies ? undefined : requested,
    !hasRole && requested && mayExceed(issuedPolicies)
      ? needsSudo("a policy that the caller lacks")
      : undefined,
  ];
  return found.find((one) => one?.verdict === "deny") ?? found.find(Boolean);
}

/** The CLI sends "0s" or "" for each unset option, and equal values have equal hashes. */
function isUnsetHash(parameters: Question["parameters"], name: string): boolean {
  const value = parameters[name];
  return isHashed(value) && [parameters.explicit_max_ttl, parameters.entity_alias].includes(value);
}

function assignedPolicies(question: Question, fields: Fields): Objection | undefined {
  const name = Object.keys(question.parameters).find((one) => fields[one]?.grantsAccess === "own");
  const held = question.home === question.namespacePath ? question.policies : [];
  return name ? objectionTo(question, fields, name, (names) => exceeds(names, held)) : undefined;
}

function exceeds(names: unknown, held: readonly string[]): boolean {
  return Array.isArray(names) && names.some((name) => !held.includes(resolvePolicyName(String(name))));
}

function objectionTo(
  { parameters }: Question,
  fields: Fields,
  name: string,
  isPrivileged: (value: unknown) => boolean,
): Objection | undefined {
  const given = parameters[name];
  if (given === undefined || given === null) return undefined;
  if (isHashed(given))
    return { verdict: "undecidable", reason: `the value of ${name} is hashed, and may need sudo` };
  const value = fields[name]?.parse(new RawJson(Buffer.from(JSON.stringify(given))));
  return value !== undefined && isPrivileged(value) ? needsSudo(`this value of ${name}`) : undefined;
}

function needsSudo(what: string): Objection {
  return { verdict: "deny", reason: `${what} needs sudo` };
}
