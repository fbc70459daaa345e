// Everything that can be written to another server through its API: policies, and mounts with their content.
import { isJsonObject, type JsonObject, objectOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { CliError } from "../../cli-error.ts";
import {
  contentText,
  dataOf,
  type ExportItem,
  type ExportRoute,
  namesAt,
  pathsBelow,
  put,
  type ReadBack,
  readIfAllowed,
  readTarget,
  type TargetWrite,
} from "./export-item.ts";
import { certificates } from "./exported-pki.ts";
import {
  checkAndSet,
  differences,
  EXACT_MATCHING,
  type KnownFields,
  namesOfSet,
  omittedSettings,
  SLASHES,
  settingsToSet,
} from "./exported-settings.ts";
import { versionedSecrets } from "./exported-versions.ts";
import { TargetFeatures } from "./target-features.ts";

interface Servers {
  readonly source: VaultClient;
  readonly target: VaultClient;
}

/** Each server has its own. */
const BUILT_IN = new Set(["cubbyhole", "identity", "system", "agent_registry"]);

/** @param only paths of mounts; empty: everything */
export async function* exportedData(servers: Servers, only: readonly string[]): AsyncGenerator<ExportItem> {
  if (only.length === 0) yield* policies(servers);
  const present = dataOf(await servers.target.read("sys/mounts"));
  const mounts = dataOf(await servers.source.read("sys/mounts"));
  const unknown = only.find((path) => !Object.hasOwn(mounts, path));
  if (unknown !== undefined)
    throw new CliError(`-only: there is no secrets engine at ${unknown}; repeat the flag to export several`);
  for (const [path, mount] of Object.entries(mounts)) {
    if (!isJsonObject(mount) || BUILT_IN.has(String(mount.type))) continue;
    if (only.length > 0 && !only.includes(path)) continue;
    yield* mountData(servers, path, { mount, present: present[path] });
  }
}

async function* policies({ source, target }: Servers): AsyncGenerator<ExportItem> {
  const present = new Set(await namesAt(target, "sys/policies/acl"));
  const features = new TargetFeatures(target);
  for (const name of await namesAt(source, "sys/policies/acl")) {
    if (name === "root") continue;
    const path = `sys/policies/acl/${name}`;
    const stored = dataOf(await source.read(path));
    const there = present.has(name) ? dataOf(await target.read(path)) : undefined;
    const item = { kind: "policies", what: `the policy ${name}` };
    if (stored.cas_required && !there?.cas_required) yield settingsToSet(item.what, ["cas_required"]);
    const wanted = policySettings(stored);
    if (there && differences(wanted, there).length === 0) continue;
    const reason =
      name === "default"
        ? "each server has its own default policy"
        : await features.reasonAgainstPolicy(wanted);
    yield reason ? { ...item, reason } : { ...item, ...policyWrite(path, { ...item, wanted }, there) };
  }
}

function policyWrite(
  path: string,
  { what, wanted }: ReadBack,
  there: JsonObject | undefined,
): Pick<ExportItem, "replaces" | "writes"> {
  const write = put(path, { ...cleared(there), ...onlySet(wanted), ...checkAndSet(there) });
  if (!there) return { writes: [{ ...write, readBack: { what, wanted } }] };
  return {
    replaces: there.policy === wanted.policy ? "different settings" : "different rules",
    writes: [
      {
        ...write,
        readBack: { what, wanted, previous: { ...cleared(wanted), ...onlySet(policySettings(there)) } },
      },
    ],
  };
}

/** Turns off the settings that a write would keep if it omitted them. */
function cleared(policy: JsonObject | undefined): JsonObject {
  return Object.fromEntries(
    [EXACT_MATCHING, SLASHES].filter((name) => policy?.[name]).map((name) => [name, false]),
  );
}

function policySettings(stored: JsonObject): JsonObject {
  const { name: _name, version: _version, modified: _modified, cas_required: _cas, ...settings } = stored;
  // Servers omit it if there is none, but it must be compared.
  return { expiration: null, ...settings };
}

function onlySet(settings: JsonObject): JsonObject {
  return Object.fromEntries(namesOfSet(settings).map((name) => [name, settings[name] ?? null]));
}

const LEASE_TTLS = ["default_lease_ttl", "max_lease_ttl"];
/** Of a mount and its `config`. */
const MOUNT_FIELDS: KnownFields = {
  handled: [
    ...LEASE_TTLS,
    ..."type description options config uuid accessor deprecation_status".split(" "),
    ..."running_plugin_version running_sha256".split(" "),
  ],
  omitted: `local seal_wrap external_entropy_access plugin_version force_no_cache listing_visibility
    audit_non_hmac_request_keys audit_non_hmac_response_keys passthrough_request_headers
    allowed_response_headers allowed_managed_keys delegated_auth_accessors identity_token_key
    trim_request_trailing_slashes`.split(/\s+/),
};

interface Mounts {
  readonly mount: JsonObject;
  readonly present: unknown;
}

async function* mountData(
  { source, target }: Servers,
  path: string,
  { mount, present }: Mounts,
): AsyncGenerator<ExportItem> {
  const kind = kindOf(mount);
  const exporter = Object.hasOwn(EXPORTERS, kind) ? EXPORTERS[kind] : undefined;
  const item = { kind: "secrets engines", what: `the secrets engine ${path} (${kind})` };
  if (!exporter) {
    yield { ...item, reason: "only kv, transit and pki can be written through the API" };
    return;
  }
  const isNew = !isJsonObject(present);
  if (!isNew && kindOf(present) !== kind) {
    yield { ...item, reason: `the target server has ${kindOf(present)} at that path` };
    return;
  }
  if (isNew) yield { ...item, enables: path, writes: mountWrites(path, mount) };
  const config = objectOf(mount.config);
  const there = isNew ? {} : { ...present, ...objectOf(present.config) };
  const tuning = onlySet({ ...mount, ...config });
  const missing = differences(tuning, there);
  yield* omittedSettings(path, Object.fromEntries(missing.map((name) => [name, true])), MOUNT_FIELDS);
  const ttls = missing.filter((name) => LEASE_TTLS.includes(name));
  if (!isNew && ttls.length > 0) yield settingsToSet(path, ttls);
  yield* exporter({ source, target, path, isNew }, isNew ? 0 : Number(config.max_lease_ttl ?? 0));
}

function mountWrites(path: string, mount: JsonObject): TargetWrite[] {
  const { type = "", description = "", options = null } = mount;
  const config = leaseTtlsOf(mount);
  const enable = (more: JsonObject): TargetWrite => ({
    method: "POST",
    path: `sys/mounts/${path.slice(0, -1)}`,
    json: { type, description, options, ...more },
  });
  // Only tuning accepts a default TTL above the target's system maximum.
  const needsTuning = config.default_lease_ttl && !config.max_lease_ttl;
  return needsTuning ? [enable({}), put(`sys/mounts/${path}tune`, config)] : [enable({ config })];
}

function leaseTtlsOf(mount: JsonObject): JsonObject {
  const config = objectOf(mount.config);
  const names = LEASE_TTLS.filter((name) => config[name]);
  return Object.fromEntries(names.map((name) => [name, `${config[name]}s`]));
}

function kindOf({ type, options }: JsonObject): string {
  if (type !== "kv") return String(type);
  return `kv ${isJsonObject(options) && options.version === "2" ? 2 : 1}`;
}

/** @param maxTtl the source mount's `max_lease_ttl` if the target mount already exists; otherwise 0 */
type Exporter = (route: ExportRoute, maxTtl: number) => AsyncGenerator<ExportItem>;

/** By type and version. */
const EXPORTERS: Readonly<Record<string, Exporter>> = {
  "kv 1": secretsOfVersion1,
  "kv 2": versionedSecrets,
  transit: transitKeys,
  pki: certificates,
};

async function* secretsOfVersion1(route: ExportRoute): AsyncGenerator<ExportItem> {
  const { source, path } = route;
  for await (const name of pathsBelow(source, path)) {
    const item = { kind: "secrets", what: `the secret ${path}${name}` };
    const present = await readTarget(route, path + name);
    if (typeof present === "string") {
      yield { ...item, reason: present };
      continue;
    }
    const data = dataOf(await source.read(path + name));
    if (present && contentText(present) === contentText(data)) continue;
    yield {
      ...item,
      ...(present && { replaces: "a different value" }),
      writes: [put(path + name, data)],
    };
  }
}

/** `disable_upsert` keeps a caller who may encrypt from creating keys. */
async function* transitSettings({ source, target, path, isNew }: ExportRoute): AsyncGenerator<ExportItem> {
  const configPath = `${path}config/keys`;
  const item = { kind: "settings", what: `the settings of ${path}` };
  const config = await readIfAllowed(source, configPath);
  if (!config) yield { ...item, reason: `the token may not read ${configPath}` };
  const wanted = onlySet(config ?? {});
  if (Object.keys(wanted).length === 0) return;
  if (isNew) yield { ...item, writes: [put(configPath, wanted)] };
  else {
    const missing = differences(wanted, (await readIfAllowed(target, configPath)) ?? {});
    if (missing.length > 0) yield settingsToSet(path, missing);
  }
}

async function* transitKeys(route: ExportRoute): AsyncGenerator<ExportItem> {
  const { source, target, path, isNew } = route;
  yield* transitSettings(route);
  const present = new Set(isNew ? [] : await namesAt(target, `${path}keys`));
  const features = new TargetFeatures(target);
  for (const name of await namesAt(source, `${path}keys`)) {
    const item = { kind: "transit keys", what: `the transit key ${path}${name}` };
    const key = dataOf(await source.read(`${path}keys/${name}`));
    const reason = await features.reasonAgainstKey(String(key.type));
    if (reason) yield { ...item, reason };
    else if (present.has(name))
      yield { ...item, reason: "the target server already has a key with that name" };
    else if (key.soft_deleted) yield { ...item, reason: "it is soft-deleted" };
    else if (!key.exportable || !key.allow_plaintext_backup)
      yield { ...item, reason: "it is not exportable with allow_plaintext_backup" };
    else
      yield {
        ...item,
        writes: async () => [put(`${path}restore/${name}`, await backupOf(source, path, name))],
      };
  }
}

async function backupOf(source: VaultClient, path: string, name: string): Promise<JsonObject> {
  const { backup = "" } = dataOf(await source.read(`${path}backup/${name}`));
  return { backup };
}
