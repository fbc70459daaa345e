// Finds the policies, roles and configurations that an operator should review for an upgrade.
import type { Check } from "#lib/base/check.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import {
  type Fetch,
  type Stricter,
  stricterInMount,
  stricterPolicies,
} from "#vault-import/stricter/find-stricter.ts";
import { escapeControls } from "../../output/text.ts";

export async function settingChecks(client: Pick<VaultClient, "read" | "list">): Promise<Check[]> {
  const unread: Check[] = [];
  const fetch: Fetch = async (how, path) => {
    try {
      const { data, secretsSet } = (await client[how](path)) ?? {};
      return data ? { ...data, secrets_set: secretsSet } : {};
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      const message = `cannot ${how} it, so it is not checked (status ${error.status})`;
      unread.push({ name: escapeControls(path), status: "warn", message });
      return {};
    }
  };
  return [...(await Array.fromAsync(checksIn(fetch, ""))), ...unread];
}

/** @param namespace with a trailing slash. Its descendants are checked too */
async function* checksIn(fromRoot: Fetch, namespace: string): AsyncGenerator<Check> {
  const fetch: Fetch = (how, path) => fromRoot(how, namespace + path);
  const checkOf = ({ paths, effect }: Stricter): Check => ({
    name: escapeControls(paths.map((path) => namespace + path).join(", ")),
    status: "warn",
    message: escapeControls(`after the upgrade, ${effect}`),
  });
  yield* (await stricterPolicies(fetch)).map(checkOf);
  const place = { isInNamespace: namespace !== "", isImport: false };
  for (const [kind, table, prefix] of [
    ["secret", "mounts", ""],
    ["auth", "auth", "auth/"],
  ] as const)
    for (const [path, entry] of Object.entries(await fetch("read", `sys/${table}`)))
      yield* (await stricterInMount(fetch, { kind, type: entry?.type, path: prefix + path }, place)).map(
        checkOf,
      );
  for (const child of (await fetch("list", "sys/namespaces")).keys ?? [])
    yield* checksIn(fromRoot, namespace + child);
}
