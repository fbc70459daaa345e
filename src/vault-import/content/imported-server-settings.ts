// Settings of the server itself, such as CORS and autopilot: an old record each, set here through the API.

import { isDeepStrictEqual } from "node:util";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { KEYRING } from "#sdk/vault-format/vault-barrier.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import { failureOf, type ImportPart, setByRequest, type WantedSetting } from "./import-part.ts";

/** Each kind of header is stored in one record, so a changed record does not tell which header changed. */
const HEADER = /^sys\/config\/(?:auditing\/request-|ui\/)headers\//;
/** Headers and CORS. The other settings always exist. */
const DELETABLE = /^sys\/config\//;
/** Vault's default for a key. */
const MOST_ENCRYPTIONS = 3_865_470_566;

/** What to set, by the key of the old server's record. */
const RECORDS: Readonly<Record<string, (stored: StoredJson) => readonly WantedSetting[]>> = {
  "sys/audited-headers-config/audited-headers": (headers) =>
    Object.entries<StoredJson>(headers).map(([name, { HMAC, hmac }]) => ({
      what: `the audited header ${name}`,
      path: `sys/config/auditing/request-headers/${name}`,
      parameters: { hmac: HMAC ?? hmac ?? false },
    })),
  "sys/config/cors": ({ enabled, ...cors }) => {
    if (!enabled) return [];
    const parameters = {
      allowed_origins: cors.allowed_origins ?? cors.AllowedOrigins ?? [],
      allowed_headers: cors.allowed_headers ?? cors.AllowedHeaders ?? [],
    };
    return [{ what: "the CORS settings", path: "sys/config/cors", parameters }];
  },
  "sys/uiconfig": ({ headers }) =>
    Object.entries<readonly string[]>(headers ?? {}).map(([name, values]) => ({
      what: `the header ${name} of the web UI`,
      path: `sys/config/ui/headers/${name}`,
      parameters: { values },
    })),
  "sys/quotas/config": (stored) => [
    {
      what: "the rate limit configuration",
      path: "sys/quotas/config",
      restricts: true,
      parameters: {
        rate_limit_exempt_paths: listOf(stored.rate_limit_exempt_paths),
        absolute_rate_limit_exempt_paths: listOf(stored.absolute_rate_limit_exempt_paths),
        enable_rate_limit_audit_logging: stored.enable_rate_limit_audit_logging === true,
        enable_rate_limit_response_headers: stored.enable_rate_limit_response_headers === true,
      },
    },
  ],
  "core/raft/autopilot/configuration": (stored) => [
    {
      what: "the autopilot configuration",
      path: "sys/storage/raft/autopilot/configuration",
      parameters: {
        cleanup_dead_servers: cleansUp(stored),
        // Vault stores 0 for a threshold that has its default.
        last_contact_threshold: secondsOf(stored.last_contact_threshold) || "10s",
        dead_server_last_contact_threshold: secondsOf(stored.dead_server_last_contact_threshold) || "24h",
        max_trailing_logs: stored.max_trailing_logs || 1000,
        min_quorum: stored.min_quorum,
        server_stabilization_time: secondsOf(stored.server_stabilization_time) || "10s",
        disable_upgrade_migration: stored.disable_upgrade_migration === true,
      },
    },
  ],
};

/** Newer servers write 1 (yes) or 2 (no) in addition to the legacy field. */
function cleansUp({ cleanup_dead_servers_value: value, cleanup_dead_servers: former }: StoredJson): boolean {
  return value ? value === 1 : former === true;
}

export async function importServerSettings(part: ImportPart): Promise<void> {
  const { core, vault, report } = part;
  for (const [key, settingsIn] of Object.entries(RECORDS)) {
    if (!(await vault.hasChanged(key))) continue;
    const [last = [], next = []] = [vault.before, vault].map((one) => {
      const stored = one?.json(key);
      return stored ? settingsIn(stored) : [];
    });
    const isDeleted = ({ path }: WantedSetting) =>
      DELETABLE.test(path) && !next.some((one) => one.path === path);
    const edited = await editedHeaders(core, last, next);
    for (const { path } of last.filter(isDeleted)) {
      await core.request("delete", path, {});
      report.removed("settings");
      if (core.takeOverwritten() && !HEADER.test(path)) report.overwritten(path);
    }
    for (const setting of next) {
      const wasImported = last.some(({ path }) => path === setting.path);
      await setByRequest(part, { ...setting, wasImported }, async () => {
        if (HEADER.test(setting.path)) core.takeOverwritten();
      });
    }
    for (const what of edited) report.overwritten(what);
  }
  if (await vault.hasChanged(KEYRING)) await importRotation(part);
}

/** The headers whose value in this cluster is neither the last import's nor this one's. */
async function editedHeaders(
  core: ImportPart["core"],
  last: readonly WantedSetting[],
  next: readonly WantedSetting[],
): Promise<string[]> {
  const edited: string[] = [];
  for (const { what, path } of [...last, ...next].filter((one) => HEADER.test(one.path))) {
    let present: unknown;
    // Reading a header that is not audited fails.
    await failureOf(async () => {
      const data = (await core.request("read", path, { multivalue: true })).response?.data;
      present = data && (path.includes("/ui/") ? data : Object.values(data)[0]);
    });
    const values = [last, next].map((all) => all.find((one) => one.path === path)?.parameters);
    if (!values.some((value) => isDeepStrictEqual(value, present))) edited.push(what);
  }
  return edited;
}

async function importRotation(part: ImportPart): Promise<void> {
  const { Disabled, MaxOperations, Interval } = part.vault.rotation;
  if (!Disabled && !Interval && (MaxOperations ?? MOST_ENCRYPTIONS) === MOST_ENCRYPTIONS) return;
  const parameters = {
    enabled: !Disabled,
    interval: secondsOf(Interval ?? 0),
    ...(MaxOperations && { max_operations: MaxOperations }),
  };
  const path = "sys/rotate/config";
  await setByRequest(part, { what: "the rotation of the encryption key", path, parameters });
}
