// Runs tests. No rule matches a mistaken path or namespace, so an expected denial would pass for any policy.
// A test therefore gets a verdict only if that also holds for what its author may have meant.

import leven from "leven";
import { MAX_MOUNT_SEGMENTS, type Route } from "#core/model/route.ts";
import { quoted } from "#core/policies/document/reject-policy.ts";
import { prefixesOf } from "#lib/base/slashes.ts";
import { apiPathOf } from "#sdk/logical/kv-paths.ts";
import { isListOperation } from "#sdk/logical/operation.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import { agreed } from "./compare-request.ts";
import { type Decision, type Evaluator, type Question, withoutRules } from "./evaluator.ts";
import { anyAccessTo, handlerCheckOf } from "./handler-checks.ts";
import { impliedKvV2Mounts } from "./lint.ts";
import type { PolicyFiles } from "./policy-files.ts";
import type { Message, TestResult } from "./report.ts";
import { type Mount, missingRoute, type Routes } from "./routes.ts";
import type { TestCase } from "./test-files.ts";
import { MAX_NAMESPACE_DEPTH } from "./token-namespaces.ts";

interface Outcome extends Omit<Decision, "verdict"> {
  readonly verdict: TestResult["actual"];
  readonly warning?: string;
}

const MAX_TYPO_EDITS = 2;
const PATH_MISTAKES = [
  [/^https?:\/\//, "omit the server's address"],
  [/\?\w+=/, "move the query to parameters"],
  [/(^|\/)\.{0,2}\/|\/\.{1,2}$/, "the path has an empty or relative segment"],
  [/\{\{identity\./, "replace the template with its value"],
] as const;

export class TestRunner {
  readonly warnings: Message[] = [];
  readonly #files: PolicyFiles;
  readonly #evaluator: Evaluator;
  readonly #routes: Routes;
  readonly #impliedKv: ReadonlySet<string>;

  constructor(files: PolicyFiles, evaluator: Evaluator, routes: Routes) {
    this.#files = files;
    this.#evaluator = evaluator;
    this.#routes = routes;
    this.#impliedKv = new Set(impliedKvV2Mounts(files.rules));
  }

  run({ question, directory, ...test }: TestCase): TestResult {
    const { verdict, reason, rules, warning } = this.#inNamespace(question, directory);
    if (warning)
      this.warnings.push({ file: test.file, line: test.line, message: `test "${test.name}": ${warning}` });
    return { ...test, actual: verdict, reason, rules };
  }

  /** A test without `namespace` may be about the policies beside it, or those of the root namespace. */
  #inNamespace(question: Question, directory: string): Outcome {
    const named = question.policies.filter((name, _, all) => name !== DEFAULT_POLICY || all.length === 1);
    const home = prefixesOf(directory, MAX_NAMESPACE_DEPTH).findLast((one) =>
      named.some((name) => this.#files.has(one, name)),
    );
    const inRoot = this.#decide(question);
    if (home === undefined) return inRoot;
    const beside = this.#decide({ ...question, home, namespacePath: home }, this.#routes.mountOf(question));
    const remedy = "set namespace, or pass -flat if directories are not namespaces";
    if (this.#evaluator.missingPolicy("", named))
      return { warning: `runs in the namespace ${home}: ${remedy}`, ...beside };
    if (beside.verdict === inRoot.verdict) return inRoot;
    const reason = `${beside.verdict} in ${home}, but ${inRoot.verdict} in the root namespace: ${remedy}`;
    return { verdict: "undecidable", reason, rules: [...beside.rules, ...inRoot.rules] };
  }

  #decide(written: Question, defaultMount?: Mount): Outcome {
    const question = this.#located(written);
    const mount = this.#routes.mountOf(question) ?? defaultMount;
    const route = mount && this.#routes.find(mount, question.path);
    const mistake = PATH_MISTAKES.find(([pattern]) => pattern.test(question.path))?.[1];
    if (mistake && !route?.match?.path.restIsBase64) return withoutRules("undecidable", mistake);
    if (!mount) return this.#withoutMount(question);
    const decision = this.#evaluator.decide(question, route, handlerCheckOf(question, route, this.#routes));
    return route ? this.#ifServed(decision, question, mount, route) : decision;
  }

  /** As on the server, `team/sys/audit` is `sys/audit` in the namespace `team`. */
  #located(question: Question): Question {
    if (this.#routes.mountOf(question)) return question;
    const below = prefixesOf(question.path, MAX_NAMESPACE_DEPTH).map((prefix) => ({
      ...question,
      namespacePath: question.namespacePath + prefix,
      path: question.path.slice(prefix.length),
    }));
    return (
      below.find((one) => this.#files.namespaces.has(one.namespacePath) && this.#routes.mountOf(one)) ??
      question
    );
  }

  #ifServed(decision: Decision, question: Question, mount: Mount, route: Route): Outcome {
    const meant = mount.type === "kv-v2" ? inKvApi(question, mount.path) : undefined;
    const reason = meant
      ? `${mount.path} is a KV v2 mount: use the path ${quoted(meant.path)}`
      : missingRoute(route, question.operation);
    if (reason === undefined) return decision;
    if (decision.verdict !== "deny") return { ...decision, verdict: "unsupported", reason };
    const other = meant && this.#evaluator.decide(meant, this.#routes.find(mount, meant.path));
    const isDenied = other ? other.verdict === "deny" : route.match || this.#deniesSimilar(question, route);
    return isDenied
      ? { ...decision, warning: reason }
      : { ...(other ?? decision), verdict: "undecidable", reason };
  }

  #deniesSimilar(question: Question, route: Route): boolean {
    const { path } = route.mount.entry;
    // Every `default` policy grants some paths of `sys/`.
    const policies = question.policies.filter((name) => name !== DEFAULT_POLICY || path !== "sys/");
    // Any token may ask for help, so only the added check decides.
    const help = { ...question, policies, operation: "help" } as const;
    return this.#evaluator.decide(help, undefined, anyAccessTo(similarPrefixes(route))).verdict === "deny";
  }

  #withoutMount(question: Question): Decision {
    if (question.path.startsWith("v1/")) return withoutRules("undecidable", "omit the API's v1/ prefix");
    const decide = (one: Question): Decision => this.#evaluator.decide(one, undefined);
    const operations =
      question.operation === "create" ? (["create", "update"] as const) : [question.operation];
    const decision = agreed(
      operations.map((operation) => decide({ ...question, operation })),
      "declare the mount, because some routes treat every write as an update",
    );
    const mount = prefixesOf(question.path, MAX_MOUNT_SEGMENTS).find((one) => this.#impliedKv.has(one));
    const meant = mount && decision.verdict === "deny" && inKvApi(question, mount);
    if (!meant) return decision;
    return agreed(
      [decision, decide(meant)],
      `use the path ${quoted(meant.path)}, or declare ${mount} if it is not KV v2`,
    );
  }
}

/** Where the route that a test meant can be, if the mount lacks the one that it names. */
function similarPrefixes({ mount: { entry, engine }, relative }: Route): string[] {
  const firstSegment = (path: string): string => path.split("/", 1)[0] ?? "";
  const written = firstSegment(relative).toLowerCase();
  const known = new Set(engine.paths.map(({ pattern }) => firstSegment(pattern)));
  if (known.has(written)) return [`${entry.path}${written}/`];
  // An engine's path may lack a segment, such as `creds/`. In `sys/`, Vault has routes that Coffer lacks.
  if (entry.path !== "sys/" || written === "sys" || !/^[\w-]+$/.test(written)) return [entry.path];
  const similar = engine.paths.flatMap(({ pattern }) => {
    const [first = "", ...rest] = pattern.split("/");
    return rest.includes(written) || leven(first, written) <= MAX_TYPO_EDITS ? [first] : [];
  });
  return [written, ...similar].map((one) => `${entry.path}${one}/`);
}

/** The request that a `kv` command sends for this path. `undefined`: the path is already that of the API. */
function inKvApi(question: Question, mount: string): Question | undefined {
  const { path: written, operation } = question;
  if (operation === "help") return undefined;
  const rest = written.slice(mount.length);
  const isList = isListOperation(operation);
  // `config` is an endpoint, but has nothing below it.
  const name = /^config\/.|^[*+]/.test(rest) ? rest : isList ? /^data\/(.*)/.exec(rest)?.[1] : undefined;
  const path =
    name === undefined
      ? apiPathOf(written, operation, [{ path: mount, version: 2 }])
      : `${mount}${isList ? "metadata" : "data"}/${name}`;
  return path === written ? undefined : { ...question, path };
}
