// Exports the issuer certificates and roles of a PKI mount.
import { type JsonObject, objectOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import {
  dataOf,
  type ExportItem,
  type ExportRoute,
  isDenied,
  namesAt,
  put,
  readIfAllowed,
  type TargetWrite,
} from "./export-item.ts";
import { differences, networksOf, settingsToSet } from "./exported-settings.ts";
import { TargetFeatures } from "./target-features.ts";

export async function* certificates(route: ExportRoute, maxTtl: number): AsyncGenerator<ExportItem> {
  const { source, target, path } = route;
  const features = new TargetFeatures(target);
  const outcome = (reason: string | undefined, write: TargetWrite) =>
    reason ? { reason } : { writes: [write] };
  let isAuthority = false;
  for (const id of await namesAt(source, `${path}issuers`)) {
    const issuer: JsonObject = dataOf(await source.read(`${path}issuer/${id}`));
    const pem_bundle = String(issuer.certificate ?? "");
    yield {
      kind: "issuer certificates",
      what: `the issuer ${path}${id}`,
      ...outcome(
        issuer.revoked ? "it is revoked" : await features.reasonAgainstKey(keyTypeOf(pem_bundle)),
        put(`${path}issuers/import/cert`, { pem_bundle }),
      ),
    };
    isAuthority ||= Boolean(issuer.key_id);
    if (issuer.key_id)
      yield {
        kind: "issuer keys",
        what: `the key of the issuer ${path}${id}`,
        reason: "issuer keys cannot be exported: generate a key on the target server and sign its CSR",
      };
  }
  if (isAuthority)
    yield {
      kind: "settings",
      what: `the configuration, issuer settings, certificates and revocations of ${path}`,
      reason: "only issuer certificates and roles are exported",
    };
  yield* celRoles(route);
  yield* certificateRoles(route, features, maxTtl);
}

async function* celRoles({ source, path }: ExportRoute): AsyncGenerator<ExportItem> {
  const item = (what: string, reason: string): ExportItem => ({ kind: "certificate roles", what, reason });
  try {
    for (const name of await namesAt(source, `${path}cel/roles`))
      yield item(`the CEL role ${path}${name}`, "CEL roles are not exported");
  } catch (error) {
    if (!isDenied(error)) throw error;
    yield item(`any CEL roles of ${path}`, `the token may not list ${path}cel/roles`);
  }
}

async function* certificateRoles(
  { source, target, path, isNew }: ExportRoute,
  features: TargetFeatures,
  maxTtl: number,
): AsyncGenerator<ExportItem> {
  const present = new Set(isNew ? [] : await namesAt(target, `${path}roles`));
  const missingLimit = maxTtl > 0 && (await maxLeaseTtlOf(target, path)) > maxTtl ? maxTtl : 0;
  for (const name of await namesAt(source, `${path}roles`)) {
    const rolePath = `${path}roles/${name}`;
    const item = { kind: "certificate roles", what: `the role ${path}${name}` };
    const role = roleSettings(dataOf(await source.read(rolePath)));
    const { there, unreadable } = await targetRole(target, rolePath, present.has(name));
    const reason =
      unreadable ?? reasonAgainstTtl(role, path, missingLimit) ?? (await features.reasonAgainstRole(role));
    // Issuer IDs differ between the servers.
    const wanted = {
      ...(there?.require_csr === true && { require_csr: false }),
      ...role,
      issuer_ref: there?.issuer_ref ?? "default",
    };
    if (reason) {
      yield { ...item, reason };
      continue;
    }
    if (!there || differences(wanted, there).length > 0) {
      // Vault resets the hash size while the issuer has no key. It does not restrict requests.
      const readBack = {
        what: item.what,
        wanted: { ...wanted, signature_bits: 0 },
        ...(there && { previous: there }),
      };
      const writes = [{ ...put(rolePath, wanted), readBack }];
      yield { ...item, ...(there && { replaces: "different settings" }), writes };
    }
    if (role.issuer_ref && role.issuer_ref !== "default" && wanted.issuer_ref === "default")
      yield settingsToSet(item.what, ["issuer_ref"]);
  }
}

async function targetRole(
  target: VaultClient,
  path: string,
  isPresent: boolean,
): Promise<{ there?: JsonObject; unreadable?: string }> {
  if (!isPresent) return {};
  const stored = await readIfAllowed(target, path);
  return stored
    ? { there: roleSettings(stored) }
    : { unreadable: "it exists on the target server, and the target token may not read it" };
}

/** @param limit the source mount's `max_lease_ttl` if the target mount allows more; otherwise 0 */
function reasonAgainstTtl({ max_ttl }: JsonObject, path: string, limit: number): string | undefined {
  if (limit === 0 || (max_ttl && Number(max_ttl) <= limit)) return undefined;
  return `its certificates could be valid for longer: set max_lease_ttl=${limit}s for ${path} on the target server`;
}

/** Only the tune path shows the system maximum, which applies to a mount without its own. */
async function maxLeaseTtlOf(server: VaultClient, path: string): Promise<number> {
  const { config } = objectOf(dataOf(await server.read("sys/mounts"))[path]);
  const own = objectOf(config).max_lease_ttl;
  return Number(own || (await readIfAllowed(server, `sys/mounts/${path}tune`))?.max_lease_ttl || Infinity);
}

function roleSettings(stored: JsonObject): JsonObject {
  // One field is obsolete, and other products lack the second.
  const { allow_token_displayname: _obsolete, require_csr, ...others } = stored;
  const role: JsonObject = require_csr ? { ...others, require_csr } : others;
  return role.allowed_ip_sans_cidr ? { ...role, allowed_ip_sans_cidr: networksOf(role) } : role;
}

function keyTypeOf(pem: string): string {
  const certificate = readCertificate(pem);
  return certificate ? AsymmetricKey.ofCertificate(certificate.native).kind.type : "";
}
