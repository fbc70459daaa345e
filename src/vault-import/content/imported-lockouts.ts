// Users who are locked out on the old server stay locked out for the rest of their lockout.
import { lockoutRuleOf } from "#core/lockout/lockout-rule.ts";
import { StoredLocks } from "#core/lockout/stored-locks.ts";
import { TokenIdHasher } from "#core/tokens/token-id-hasher.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { decompressed } from "#sdk/vault-format/compression.ts";
import type { CopiedMount } from "./copy-mounts.ts";
import type { ImportPart } from "./import-part.ts";

/** Keys end in `<mount accessor>/<alias name>`; values are the Unix time of the last failed login. */
const LOCKED_USERS = "core/login/lockedUsers/";

export async function importLockouts(
  { core, vault, report }: ImportPart,
  copied: readonly CopiedMount[],
): Promise<void> {
  const { thread } = core;
  const hasher = new TokenIdHasher(thread.cache);
  const locks = new StoredLocks({ ...thread, hashText: (text) => hasher.nameOf(text) });
  for await (const [key, value] of vault.entries(LOCKED_USERS)) {
    const { entry } = copied.find((one) => `/${key}`.includes(`/${one.entry.accessor}/`)) ?? {};
    const rule = entry && lockoutRuleOf(entry, thread.lockouts);
    if (!entry || !rule) continue;
    const alias = key.slice(key.indexOf(`${entry.accessor}/`) + entry.accessor.length + 1);
    const name = lockoutNameOf(core.parts.mounts.engineOfMount(entry), alias);
    const failedAtMs = Number(utf8Text(decompressed(value))) * 1000;
    const leftMs = Number.isNaN(failedAtMs)
      ? rule.durationMs
      : failedAtMs + rule.durationMs - thread.clock.wallMs();
    if (leftMs <= 0) continue;
    if (await locks.add({ mount: entry.accessor, name }, leftMs)) report.imported("user lockouts");
    else return report.restrictionLost("a user lockout", "too many users are locked out");
  }
}

/** The name that a login with this alias checks. Each method has its own rules for case and accents. */
function lockoutNameOf(engine: AnyEngine | undefined, alias: string): string {
  const path = engine?.paths.find(({ lockoutName }) => lockoutName);
  const fields = Object.keys(path?.fields ?? {}).map((field) => [
    field,
    path?.caseless?.includes(field) ? alias.normalize().toLowerCase() : alias,
  ]);
  return path?.lockoutName?.(Object.fromEntries(fields)) ?? alias.toLowerCase();
}
