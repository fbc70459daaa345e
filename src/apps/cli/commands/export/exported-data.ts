// Everything that can be written to another server through its API: policies, and mounts with their content.
import { isJsonObject, type JsonObject, objectOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { CliError } from "../../cli-error.ts";
import {
  contentText,
  dataOf,
  type ExportItem,
  type ExportRoute,
  namesAt,
  pathsBelow,
  put,
  type TargetWrite,
} from "./export-item.ts";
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
    const policy = policyParameters(dataOf(await source.read(path)));
    const other = present.has(name) ? dataOf(await target.read(path)) : undefined;
    if (other && isSamePolicy(policy, other)) continue;
    const item = { kind: "policies", what: `the policy ${name}` };
    const reason =
      name === "default"
        ? "each server has its own default policy"
        : await features.reasonAgainstPolicy(policy);
    if (reason) yield { ...item, reason };
    else
      yield {
        ...item,
        ...(other !== undefined && {
          replaces: other.policy === policy.policy ? "different settings" : "different rules",
        }),
        writes: [put(path, policy)],
      };
  }
}

const SLASHES = "allow_slashes_in_identity_templates";

function policyParameters({ policy = "", expiration, [SLASHES]: allowsSlashes }: JsonObject): JsonObject {
  return {
    policy,
    ...(typeof expiration === "string" && { expiration }),
    ...(allowsSlashes === true && { [SLASHES]: true }),
  };
}

function isSamePolicy(policy: JsonObject, there: JsonObject): boolean {
  const expiryOf = ({ expiration }: JsonObject): number => Date.parse(String(expiration)) || 0;
  // Vault has no setting for slashes.
  const hasSameSlashes = there[SLASHES] === undefined || there[SLASHES] === (policy[SLASHES] ?? false);
  return there.policy === policy.policy && expiryOf(there) === expiryOf(policy) && hasSameSlashes;
}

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
  if (isNew) yield { ...item, writes: mountWrites(path, mount) };
  yield* exporter({ source, target, path, isNew });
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
  const names = ["default_lease_ttl", "max_lease_ttl"].filter((name) => config[name]);
  return Object.fromEntries(names.map((name) => [name, `${config[name]}s`]));
}

function kindOf({ type, options }: JsonObject): string {
  if (type !== "kv") return String(type);
  return `kv ${isJsonObject(options) && options.version === "2" ? 2 : 1}`;
}

type Exporter = (route: ExportRoute) => AsyncGenerator<ExportItem>;

/** By type and version. */
const EXPORTERS: Readonly<Record<string, Exporter>> = {
  "kv 1": secretsOfVersion1,
  "kv 2": versionedSecrets,
  transit: transitKeys,
  pki: certificates,
};

async function* secretsOfVersion1({ source, target, path, isNew }: ExportRoute): AsyncGenerator<ExportItem> {
  for await (const name of pathsBelow(source, path)) {
    const present = isNew ? undefined : (await target.read(path + name))?.data;
    const data = dataOf(await source.read(path + name));
    if (present && contentText(present) === contentText(data)) continue;
    yield {
      kind: "secrets",
      what: `the secret ${path}${name}`,
      ...(present && { replaces: "a different value" }),
      writes: [put(path + name, data)],
    };
  }
}

async function* transitKeys({ source, target, path, isNew }: ExportRoute): AsyncGenerator<ExportItem> {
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

async function* certificates({ source, target, path, isNew }: ExportRoute): AsyncGenerator<ExportItem> {
  const features = new TargetFeatures(target);
  const outcome = (reason: string | undefined, write: TargetWrite) =>
    reason ? { reason } : { writes: [write] };
  for (const id of await namesAt(source, `${path}issuers`)) {
    const issuer: JsonObject = dataOf(await source.read(`${path}issuer/${id}`));
    const pem_bundle = String(issuer.certificate ?? "");
    yield {
      kind: "issuer certificates",
      what: `the issuer ${path}${id}`,
      ...outcome(
        await features.reasonAgainstKey(keyTypeOf(pem_bundle)),
        put(`${path}issuers/import/cert`, { pem_bundle }),
      ),
    };
    if (issuer.key_id)
      yield {
        kind: "issuer keys",
        what: `the key of the issuer ${path}${id}`,
        reason: "issuer keys cannot be exported: generate a key on the target server and sign its CSR",
      };
  }
  const present = new Set(isNew ? [] : await namesAt(target, `${path}roles`));
  for (const name of await namesAt(source, `${path}roles`)) {
    // Coffer 0.1 rejects this obsolete field.
    const { allow_token_displayname: _obsolete, ...role } = dataOf(await source.read(`${path}roles/${name}`));
    const there = present.has(name) ? dataOf(await target.read(`${path}roles/${name}`)) : undefined;
    // Issuer IDs differ between the servers.
    const copied = { ...role, issuer_ref: there?.issuer_ref ?? "default" };
    const reason = await features.reasonAgainstRole(role);
    if (!reason && there && hasSameSettings(copied, there)) continue;
    yield {
      kind: "certificate roles",
      what: `the role ${path}${name}`,
      ...(there && { replaces: "different settings" }),
      ...outcome(reason, put(`${path}roles/${name}`, copied)),
    };
  }
}

/** Ignores fields that only one of the servers has. */
function hasSameSettings(role: JsonObject, there: JsonObject): boolean {
  return Object.entries(role).every(([name, value]) => {
    const other = there[name];
    return other === undefined || contentText(other) === contentText(value ?? null);
  });
}

function keyTypeOf(pem: string): string {
  const certificate = readCertificate(pem);
  return certificate ? AsymmetricKey.ofCertificate(certificate.native).kind.type : "";
}
