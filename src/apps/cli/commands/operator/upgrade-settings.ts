// Finds the snapshot schedules, policy rules and JWT roles that an operator should review for an upgrade.
import type { Check } from "#lib/base/check.ts";
import { HclReader } from "#lib/base/hcl/hcl-block.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { type JsonObject, objectOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { createdByUpdate } from "#sdk/vault-format/created-by-update.ts";
import { escapeControls } from "../../output/text.ts";

type Fetch = (how: "read" | "list", path: string) => Promise<JsonObject>;

const SCHEDULES = "sys/storage/raft/snapshot-auto/config";

/** @param versions of the members */
export async function settingChecks(
  client: Pick<VaultClient, "read" | "list">,
  versions: readonly string[],
): Promise<Check[]> {
  const checks: Check[] = [];
  const fetch: Fetch = async (how, path) => {
    try {
      return objectOf((await client[how](path))?.data);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      const message = `cannot ${how} it to check schedules, policies and roles (status ${error.status})`;
      checks.push({ name: escapeControls(path), status: "skipped", message });
      return {};
    }
  };
  if (versions.some((one) => one.startsWith("0.1.")))
    for await (const check of scheduleChecks(fetch)) checks.push(check);
  if (versions.some((one) => /^0\.[12]\./.test(one)))
    for await (const check of namespaceChecks(fetch, "", [])) checks.push(check);
  return checks;
}

async function* scheduleChecks(fetch: Fetch): AsyncGenerator<Check> {
  for (const name of textsOf((await fetch("list", SCHEDULES)).keys)) {
    if (!maySendOwnCredentials(await fetch("read", `${SCHEDULES}/${name}`))) continue;
    yield {
      name: escapeControls(`${SCHEDULES}/${name}`),
      status: "warn",
      message: "stops if it sends the server's own cloud credentials to an endpoint that is not the cloud's",
      advice:
        "Add the endpoint's URL to COFFER_SNAPSHOT_ENDPOINTS on every node, or give the schedule credentials.",
    };
  }
}

/** A read does not show whether a Google Cloud schedule has a key. */
function maySendOwnCredentials(schedule: JsonObject): boolean {
  if (schedule.aws_s3_endpoint || schedule.aws_s3_disable_tls) return !schedule.aws_access_key_id;
  if (schedule.azure_endpoint) return (schedule.azure_auth_mode ?? "shared") !== "shared";
  return Boolean(schedule.google_endpoint);
}

interface EditRule {
  readonly policy: string;
  /** With its namespace. */
  readonly path: string;
}

/** @param inherited the rules of the namespace's ancestors, which can reach into it */
async function* namespaceChecks(
  fetch: Fetch,
  namespace: string,
  inherited: readonly EditRule[],
): AsyncGenerator<Check> {
  const rules = [...inherited];
  for (const name of textsOf((await fetch("list", `${namespace}sys/policies/acl`)).keys)) {
    const policy = `${namespace}sys/policies/acl/${name}`;
    const text = name === "root" ? "" : String((await fetch("read", policy)).policy ?? "");
    for (const path of updateOnlyPaths(text)) rules.push({ policy, path: namespace + path });
  }
  const targets = rules.length > 0 ? await createdPaths(fetch, namespace) : [];
  for (const { policy, path } of rules) {
    const target = targets.find((one) => reaches(path, one));
    if (target === undefined) continue;
    yield {
      name: escapeControls(policy),
      status: "warn",
      message: escapeControls(`update on ${path} will also allow the first write at ${target}`),
      advice: "If the rule must allow only edits, limit it to existing objects.",
    };
  }
  yield* groupsClaimChecks(fetch, namespace);
  for (const child of textsOf((await fetch("list", `${namespace}sys/namespaces`)).keys))
    yield* namespaceChecks(fetch, namespace + child, rules);
}

async function* groupsClaimChecks(fetch: Fetch, namespace: string): AsyncGenerator<Check> {
  for (const [mount, entry] of Object.entries(await fetch("read", `${namespace}sys/auth`))) {
    if (!["jwt", "oidc"].includes(String(objectOf(entry).type))) continue;
    const folder = `${namespace}auth/${mount}role`;
    for (const name of textsOf((await fetch("list", folder)).keys)) {
      const { groups_claim, require_groups_claim } = await fetch("read", `${folder}/${name}`);
      if (!groups_claim || require_groups_claim) continue;
      yield {
        name: escapeControls(`${folder}/${name}`),
        status: "warn",
        message: "keeps accepting tokens without the groups claim, which avoid the deny rules of groups",
        advice: "If a group has a deny rule, set require_groups_claim=true once all nodes run 0.2 or later.",
      };
    }
  }
}

function updateOnlyPaths(policy: string): string[] {
  return new HclReader(parseHcl(policy, { maxLength: policy.length }))
    .blocks("path", 1)
    .flatMap(({ labels: [path = ""], object }) => {
      const words = new HclReader(object).texts("capabilities") ?? [];
      return words.includes("update") && !words.includes("create") && !words.includes("deny")
        ? path.replace(/^\//, "")
        : [];
    });
}

async function createdPaths(fetch: Fetch, namespace: string): Promise<string[]> {
  const paths: string[] = [];
  for (const [kind, table, prefix] of [
    ["secret", "mounts", ""],
    ["auth", "auth", "auth/"],
  ] as const)
    for (const [mount, entry] of Object.entries(await fetch("read", `${namespace}sys/${table}`))) {
      const type = String(objectOf(entry).type);
      for (const path of createdByUpdate({ kind, type })) paths.push(namespace + prefix + mount + path);
    }
  return paths;
}

/** @param target any name follows a final slash */
function reaches(rule: string, target: string): boolean {
  const [words, segments] = [rule.split("/"), target.split("/")];
  if (rule.endsWith("*") ? words.length > segments.length : words.length !== segments.length) return false;
  return words.every((word, at) => {
    const segment = segments[at] ?? "";
    if (segment === "" || word === "+" || word.includes("{{")) return true;
    return word.endsWith("*") ? segment.startsWith(word.slice(0, -1)) : word === segment;
  });
}
