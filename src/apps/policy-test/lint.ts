// Finds valid rules that probably do not do what their author intended.
import { findDeclared } from "#core/model/tokenless-access.ts";
import { quoted } from "#core/policies/document/reject-policy.ts";
import { withoutEndpoint } from "#sdk/logical/kv-paths.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Message, RuleSource } from "./report.ts";
import { OPERATIONS, type Routes } from "./routes.ts";

export function lint(written: readonly RuleSource[], routes: Routes): Message[] {
  const rules = written.map((rule) => ({ ...rule, path: rule.path.replace(/^\//, "") }));
  const mounts = kvV2Mounts(rules, routes).map((path) => ({ path, version: 2 as const }));
  const withMetadata = new Set(rules.flatMap(({ file, path }) => (path.includes("/metadata") ? file : [])));
  const condition = (mount: string): string =>
    `${routes.declared.has(mount) ? "because" : "if"} ${mount} is a KV v2 mount`;
  const mistakeIn = ({ file, path, capabilities }: RuleSource): string | undefined => {
    if (path.startsWith("v1/")) return "policy paths omit the API's v1/ prefix";
    const [mount, rest] = withoutEndpoint(path, mounts) ?? [];
    const endpoint = capabilities.join() === "list" ? "metadata" : "data";
    if (mount) return `matches no secret ${condition(mount)}: use ${quoted(`${mount}${endpoint}/${rest}`)}`;
    const ofData = mounts.find((one) => path.startsWith(`${one.path}data/`))?.path;
    if (ofData && capabilities.includes("list") && !withMetadata.has(file))
      return `lists nothing ${condition(ofData)}: grant list under ${ofData}metadata/`;
    const denied = OPERATIONS.filter((one) => capabilities.includes(one) && needsSudo(routes, path, one));
    if (denied.length === 0 || capabilities.includes("sudo")) return undefined;
    return `also needs sudo for ${denied.join(", ")}`;
  };
  return rules.flatMap((rule) => {
    const mistake = mistakeIn(rule);
    return mistake
      ? { file: rule.file, line: rule.line, message: `path ${quoted(rule.path)}: ${mistake}` }
      : [];
  });
}

/** The declared ones. Without a declaration, also `secret/` and those that another rule treats as KV v2. */
function kvV2Mounts(rules: readonly RuleSource[], { declared }: Routes): string[] {
  const paths = new Set([...declared.keys(), "secret/", ...impliedKvV2Mounts(rules)]);
  return [...paths].filter((path) => (declared.get(path) ?? "kv-v2") === "kv-v2");
}

export function impliedKvV2Mounts(rules: readonly RuleSource[]): string[] {
  return rules.flatMap(({ path }) => /^\/?([^/+]+\/)(?:meta)?data\//.exec(path)?.[1] ?? []);
}

function needsSudo(routes: Routes, pattern: string, operation: Operation): boolean {
  const path = pattern.replaceAll(/[+*]/g, "name");
  const mount = routes.mountOf({ namespacePath: "", path, operation });
  const route = mount && routes.find(mount, path);
  const declared = findDeclared(route, { operation });
  return declared !== undefined && (declared.access ?? route?.match?.path.access) === "sudo";
}
