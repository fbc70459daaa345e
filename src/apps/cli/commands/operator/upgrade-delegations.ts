// Finds the grants and broker services that may stop or resume after the upgrade. Earlier versions show
// only the author's display name, which starts with the path of the auth method.
import type { Check } from "#lib/base/check.ts";
import { type JsonObject, objectOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { escapeControls } from "../../output/text.ts";

interface Change {
  /** The prefix of the running version. */
  readonly from: string;
  readonly grantState: string;
  affects(method: string): boolean;
  /** The author's name follows. */
  readonly message: string;
  readonly advice: string;
}

const CHANGES: readonly Change[] = [
  {
    from: "0.1.",
    grantState: "granted",
    // Coffer stores these accounts itself, so it can follow their policies without a token or a recent login.
    affects: (method) => !["userpass", "approle"].includes(method),
    message: "may stop, because it depends on a token or a recent login of",
    advice: "Before the upgrade, write or grant it again after an AppRole or userpass login.",
  },
  {
    from: "0.2.",
    grantState: "stopped",
    // Those of a userpass user never stopped, and those without a login stay stopped.
    affects: (method) => !["userpass", "token", ""].includes(method),
    message: "may resume if it was last written on 0.1.0 and stopped with the token or last login of",
    advice: "If it must stay stopped, delete the service or revoke the grant before the upgrade.",
  },
];

type Fetch = (how: "read" | "list", path: string) => Promise<JsonObject>;

/** @param versions of the members */
export async function delegationChecks(client: VaultClient, versions: readonly string[]): Promise<Check[]> {
  const change = CHANGES.find(({ from }) => versions.some((version) => version.startsWith(from)));
  return change ? await checksIn(client, change, "") : [];
}

/** @param namespace relative to the client's, with a trailing slash. Its descendants are checked too */
async function checksIn(client: VaultClient, change: Change, namespace: string): Promise<Check[]> {
  const checks: Check[] = [];
  const fetch: Fetch = async (how, path) => {
    try {
      return objectOf((await client[how](namespace + path))?.data);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      const message = `cannot ${how} it to check grants and broker services (status ${error.status})`;
      checks.push({ name: namespace + path, status: "skipped", message });
      return {};
    }
  };
  const methods = await fetch("read", "sys/auth");
  for await (const [path, author] of delegationsOf(fetch, change)) {
    if (!change.affects(String(methodOf(author, methods) ?? ""))) continue;
    checks.push({
      name: escapeControls(namespace + path),
      status: "warn",
      message: `${change.message} ${escapeControls(author)}`,
      advice: change.advice,
    });
  }
  for (const child of textsOf((await fetch("list", "sys/namespaces")).keys))
    for (const check of await checksIn(client, change, namespace + child)) checks.push(check);
  return checks;
}

async function* delegationsOf(
  fetch: Fetch,
  { grantState }: Change,
): AsyncGenerator<readonly [path: string, author: string]> {
  const requests = objectOf((await fetch("list", "identity/access/request")).key_info);
  for (const [id, request] of Object.entries(requests)) {
    const { state, expire_time, decided_by } = objectOf(request);
    // A permanent grant is an ordinary policy or group membership.
    if (state === grantState && expire_time) yield [`identity/access/request/${id}`, String(decided_by)];
  }
  for (const [mount, settings] of Object.entries(await fetch("read", "sys/mounts"))) {
    if (objectOf(settings).type !== "broker") continue;
    for (const name of textsOf((await fetch("list", `${mount}services`)).keys)) {
      const path = `${mount}services/${name}`;
      const { author } = await fetch("read", path);
      if (typeof author === "string") yield [path, author];
    }
  }
}

function methodOf(displayName: string, methods: JsonObject): unknown {
  const [path = ""] = Object.keys(methods)
    .filter((one) => `${displayName}-`.startsWith(one.replaceAll("/", "-")))
    .sort((a, b) => b.length - a.length);
  return objectOf(methods[path]).type;
}
