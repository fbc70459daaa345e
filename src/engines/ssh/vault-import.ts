// Imports Vault's CA or OpenBao's issuers, the roles, and the leases of one-time passwords.
import { encodeHex } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import {
  defaultIssuerId,
  findIssuer,
  type Issuer,
  issuerOf,
  setDefaultIssuer,
  writeIssuer,
} from "./issuers/stored-issuers.ts";
import { parsePrivateKey } from "./keys/private-key.ts";
import { importedPassword } from "./passwords/password-paths.ts";
import { effectiveLists } from "./roles/imported-lists.ts";
import { storedRoles } from "./roles/role.ts";

const OTHER_NAMES: Readonly<Record<string, string>> = {
  allowed_user_key_types_lengths: "allowed_user_key_lengths",
};
/** Fields of stored roles that are not settings here. Coffer always denies wildcards in template values. */
const OWN = new Set(["version", "role_version", "key", "allow_wildcards_in_identity_templates"]);

const NAME_TEMPLATES = ["allowed_users_template", "allowed_domains_template", "default_user_template"];

export const vaultImport: VaultImport = {
  async fill(mount) {
    const oldIds = await fillIssuers(mount);
    await fillSingleCa(mount);
    for await (const [name, record] of mount.data.records("roles/")) {
      const issuer = await issuerOfRole(mount, record, oldIds);
      if (issuer) await fillRole(mount, name, record, issuer);
      else mount.skipped(`the role ${name}`, `only this cluster has its issuer ${record.issuer_ref}`);
    }
    await fillZeroAddress(mount);
    let passwords = 0;
    for await (const _ of mount.data.names("otp/")) passwords++;
    if (passwords > 0) mount.skipped(`unused one-time passwords: ${passwords}`, "request new ones");
  },
  lease: (type, { otp }) =>
    type === "secret_otp_type" && typeof otp === "string"
      ? { secret: "otp", internal: importedPassword(otp) }
      : undefined,
};

/** A role must not start to sign with this cluster's CA. `undefined`: the old server lacks its issuer. */
async function issuerOfRole(
  { change }: ImportedMount,
  { issuer_ref: reference = "" }: VaultRecord,
  oldIds: ReadonlyMap<string, string>,
): Promise<JsonObject | undefined> {
  if (reference === "" || reference === "default") return {};
  const found = await change(({ cachedStorage }) => findIssuer(cachedStorage, reference));
  const oldId = oldIds.get(reference);
  if (!found || found.id === oldId) return {};
  return oldId === undefined ? undefined : { issuer_ref: oldId };
}

async function fillRole(
  mount: ImportedMount,
  name: string,
  record: VaultRecord,
  issuer: JsonObject,
): Promise<void> {
  const lists = effectiveLists(record, (what, reason) =>
    mount.skipped(`${what} of the role ${name}`, reason),
  );
  if (lists.allowed_critical_options === "") {
    mount.skipped(
      `the role ${name}`,
      "it would allow all critical options: correct allowed_critical_options",
    );
    return;
  }
  const hasNameTemplate = NAME_TEMPLATES.some((setting) => record[setting] === true);
  await mount.write(`roles/${name}`, {
    // A server without this setting always splits template values at commas.
    ...(hasNameTemplate && { allow_commas_in_identity_templates: true }),
    ...roleParameters(record),
    ...lists,
    ...issuer,
    // Requests for the dropped default user would get a certificate without principals.
    ...(lists.default_user === "" && { allow_empty_principals: false }),
  });
  // No write can set this mark, so a role that has it cannot be recovered individually.
  if (hasNameTemplate || record.default_extensions_template)
    await mount.change(({ cachedStorage }) => {
      const role = storedRoles.find(cachedStorage, name);
      if (role?.key_type === "ca") storedRoles.write(cachedStorage, name, { ...role, requiresValues: true });
    }, `roles/${name}`);
  mount.imported("SSH roles");
}

async function fillSingleCa(mount: ImportedMount): Promise<void> {
  const { data } = mount;
  const privateKey = data.json("config/ca_private_key")?.key;
  const publicKey = data.json("config/ca_public_key")?.key ?? "";
  if (!privateKey) return;
  // OpenBao converts this key to an issuer, and keeps the record even after that issuer is deleted.
  if (data.json("config/migrationLog")?.hash === encodeHex(sha256(publicKey + privateKey))) return;
  await mount.write("config/ca", {
    private_key: privateKey,
    public_key: publicKey,
    generate_signing_key: false,
  });
  mount.imported("SSH CAs");
}

/**
 * Not through the API, which assigns new IDs and makes the first issuer the default.
 * @returns the IDs of the old server's issuers, by name and by ID
 */
async function fillIssuers(mount: ImportedMount): Promise<Map<string, string>> {
  const ids = new Map<string, string>();
  const defaultId = (await hasOwnDefault(mount)) ? undefined : mount.data.json("config/issuers")?.default;
  for await (const [id, record] of mount.data.records("config/issuer/")) {
    ids.set(id, id).set(record.name || id, id);
    let issuer: Issuer;
    try {
      const converted = issuerOf(parsePrivateKey(record.private_key), record.name ?? "");
      issuer = { ...converted, id, publicKey: record.public_key || converted.publicKey };
    } catch (error) {
      if (!(error instanceof VaultError)) throw error;
      mount.skipped(`the issuer ${record.name || id}`, error.message);
      continue;
    }
    const namesake = await mount.change(({ cachedStorage }) => findIssuer(cachedStorage, issuer.name));
    if (namesake && namesake.id !== id) {
      mount.skipped(`the name ${issuer.name} of the issuer ${id}`, "an issuer of this cluster has that name");
      issuer.name = "";
    }
    await mount.change(({ cachedStorage }) => {
      writeIssuer(cachedStorage, issuer);
      if (id === defaultId) setDefaultIssuer(cachedStorage, id);
    }, `issuer/${id}`);
    mount.imported("SSH CAs");
  }
  return ids;
}

/** If both clusters generated the mount's CA, hosts may already trust this cluster's. */
async function hasOwnDefault({ data, change }: ImportedMount): Promise<boolean> {
  const id = await change(({ cachedStorage }) => defaultIssuerId(cachedStorage));
  return id !== undefined && !data.json(`config/issuer/${id}`);
}

async function fillZeroAddress(mount: ImportedMount): Promise<void> {
  const names = listOf(mount.data.json("config/zeroaddress")?.roles);
  if (names.length === 0) return;
  // One skipped role would fail the write for all others.
  const roles = await mount.change(({ cachedStorage }) =>
    names.filter((name) => storedRoles.has(cachedStorage, name)),
  );
  if (roles.length > 0) await mount.write("config/zeroaddress", { roles });
}

function roleParameters(record: VaultRecord): JsonObject {
  const named = Object.entries(record)
    .filter(([name, value]) => !OWN.has(name) && value !== null && value !== "")
    .map(([name, value]) => [
      OTHER_NAMES[name] ?? name,
      name === "not_before_duration" ? secondsOf(value) : value,
    ]);
  return Object.fromEntries(named);
}
