// Compares the logged verdict of one request with the verdict of the policy files.
import type { Route } from "#core/model/route.ts";
import { acceptsNodes } from "#core/model/tokenless-access.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import { type Decision, type Evaluator, withoutRules } from "./evaluator.ts";
import { handlerCheckOf } from "./handler-checks.ts";
import type { LogEntry, LoggedRequest } from "./logged-request.ts";
import type { FindingKind } from "./report.ts";
import { missingRoute, PLUGIN, type Routes } from "./routes.ts";

export interface Comparison extends Omit<Decision, "verdict"> {
  readonly kind: FindingKind | "unchanged";
  /** Nothing has changed if the response entry shows this. "response": that entry is compared instead. */
  readonly unless?: LogEntry["unserved"] | "response";
}

const UNKNOWN_NAMESPACE = "the log lacks the token's namespace";

export function compareRequest(logged: LoggedRequest, evaluator: Evaluator, routes: Routes): Comparison {
  const { question, wasAllowed } = logged;
  const mount = routes.mountOf(question) ?? (logged.mount && routes.completed(logged.mount, question));
  const route = mount && routes.find(mount, question.path);
  if (logged.isHead && route && !route.match?.path.supportsHead) {
    const reason = "Coffer does not serve HEAD on this route";
    return { kind: wasAllowed ? "unsupported" : "unchanged", reason, rules: [], unless: "unsupported" };
  }
  const decision = decide(logged, evaluator, route);
  const gap = wasAllowed && !logged.doubt ? gapOf(logged, mount?.type, route) : undefined;
  if (gap) return { ...gap, rules: decision.rules, unless: "unsupported" };
  const change = changeOf(logged, decision);
  const reachesHandler =
    change.kind === "unchanged" && decision.verdict === "allow" && question.policies.length > 0;
  return (reachesHandler && compareHandler(logged, evaluator, routes, route)) || change;
}

/** `undefined`: the handler does not consult the policies. */
function compareHandler(
  logged: LoggedRequest,
  evaluator: Evaluator,
  routes: Routes,
  route: Route | undefined,
): Comparison | undefined {
  const { result } = logged;
  const questions = homesOf(logged, evaluator).map((home) => ({ ...logged.question, home }));
  const checks = questions.map((question) => handlerCheckOf(question, route, routes));
  const check = checks.find(Boolean);
  if (!check) return undefined;
  const decisions = questions.map((question, at) => evaluator.decide(question, route, checks[at]));
  const { verdict, ...why } = agreed(decisions, UNKNOWN_NAMESPACE);
  if (result === "succeeded") return changeOf(logged, { verdict, ...why });
  if (result === "unknown")
    return { ...why, kind: verdict === "allow" ? "unchanged" : "undecidable", unless: "response" };
  // A request that failed can only succeed now if the policies pass the check.
  const mayPass = check.needsSudo ? decisions.some((one) => one.verdict === "allow") : verdict !== "deny";
  if (result !== check.rejection || !mayPass) return { ...why, kind: "unchanged" };
  if (verdict !== "allow") return { ...why, kind: "undecidable" };
  return check.isOnlyCause
    ? { ...why, kind: "now_allowed", reason: "granted" }
    : {
        ...why,
        kind: "undecidable",
        reason: "the policies allow it, and the log does not show why it failed",
      };
}

/** Prefers the namespaces that have all of the token's policies. */
function homesOf({ homes, question }: LoggedRequest, evaluator: Evaluator): readonly string[] {
  const complete = homes.filter((home) => evaluator.missingPolicy(home, question.policies) === undefined);
  return complete.length > 0 ? complete : homes.slice(-1);
}

function gapOf(
  { question, isPlugin }: LoggedRequest,
  type: string | undefined,
  route: Route | undefined,
): Pick<Comparison, "kind" | "reason"> | undefined {
  if (type === PLUGIN) return undefined;
  if (type === undefined) return { kind: "undecidable", reason: "the log lacks the mount's type" };
  if (!route && isPlugin)
    return { kind: "undecidable", reason: `the routes of the plugin ${type} are unknown` };
  const reason = route ? missingRoute(route, question.operation) : `Coffer lacks the mount type ${type}`;
  return reason === undefined ? undefined : { kind: "unsupported", reason };
}

function changeOf(
  { wasAllowed, wasHeld, isSubRequest }: LoggedRequest,
  { verdict, ...why }: Decision,
): Comparison {
  if (verdict === "undecidable") return { ...why, kind: verdict };
  if (wasHeld && verdict === "allow")
    return { ...why, kind: "now_allowed", reason: "no longer needs approval" };
  // An approved request runs as a sub-request.
  if (wasAllowed && verdict === "approval" && !isSubRequest)
    return { ...why, kind: "now_denied", unless: "approval" };
  if (wasAllowed === (verdict !== "deny")) return { ...why, kind: "unchanged" };
  if (isSubRequest) return { ...why, kind: "undecidable", reason: "a sub-request may use delegated access" };
  return { ...why, kind: wasAllowed ? "now_denied" : "now_allowed" };
}

function decide(logged: LoggedRequest, evaluator: Evaluator, route: Route | undefined): Decision {
  const { question, doubt } = logged;
  if (question.policies.length === 0) return decideWithoutCaller(logged, evaluator, route);
  // Vault has no existence check on these routes, so it logs a first write as an update.
  const mayCreate =
    question.operation === "update" && !logged.isOperationExact && route?.match?.path.createsWithUpdate;
  const operations: Operation[] = mayCreate ? ["update", "create"] : [question.operation];
  const decisions = homesOf(logged, evaluator).map((home) =>
    agreed(
      operations.map((operation) => evaluator.decide({ ...question, home, operation }, route)),
      "the log does not show whether the object existed",
    ),
  );
  const decision = agreed(decisions, UNKNOWN_NAMESPACE);
  return doubt ? { ...decision, verdict: "undecidable", reason: doubt } : decision;
}

function decideWithoutCaller(
  { question, hasToken }: LoggedRequest,
  evaluator: Evaluator,
  route: Route | undefined,
): Decision {
  const path = route?.match?.path;
  // A plugin, a listener or cluster membership decides these, and no policy does.
  const isOpen = !route || acceptsNodes(path) || path?.access === "node";
  if (isOpen || evaluator.decide({ ...question, home: "" }, route).verdict === "allow")
    return withoutRules("allow", "needs no token");
  return hasToken
    ? withoutRules("undecidable", "the log lacks the token's policies")
    : withoutRules("deny", "needs a token");
}

/** Combines the decisions for each possible value of something unknown. */
export function agreed(decisions: readonly Decision[], doubt: string): Decision {
  const [first] = decisions;
  const rules = [...new Set(decisions.flatMap((one) => one.rules))];
  const isAgreed = first && decisions.every(({ verdict }) => verdict === first.verdict);
  return isAgreed ? { ...first, rules } : { verdict: "undecidable", reason: doubt, rules };
}
