// ssh: certificates for users and hosts of OpenSSH, and one-time passwords by vault-ssh-helper.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";
import { signPaths } from "./certificates/sign-paths.ts";
import { issuerPaths } from "./issuers/issuer-paths.ts";
import { importedPassword, passwordPaths, passwordSecret } from "./passwords/password-paths.ts";
import { rolePaths } from "./roles/role-paths.ts";
import type { SshMount } from "./ssh-mount.ts";

const OTHER_NAMES: Readonly<Record<string, string>> = {
  allowed_user_key_types_lengths: "allowed_user_key_lengths",
};
/** Fields of stored roles that are not settings. */
const OWN = new Set(["version", "role_version", "key"]);
const WILDCARDS = "allow_wildcards_in_identity_templates";

const vaultImport: VaultImport = {
  async fill(mount) {
    await fillAuthority(mount);
    for await (const [name, record] of mount.data.records("roles/")) {
      await mount.write(`roles/${name}`, roleParameters(record));
      mount.came("SSH roles");
    }
    let passwords = 0;
    for await (const _ of mount.data.names("otp/")) passwords++;
    if (passwords > 0) mount.left(`unused one-time passwords: ${passwords}`, "request new ones");
  },
  lease: (type, { otp }) =>
    type === "secret_otp_type" && typeof otp === "string"
      ? { secret: "otp", internal: importedPassword(otp) }
      : undefined,
};

export const sshEngine = defineEngine<SshMount>({
  type: "ssh",
  kind: "secret",
  warmsUp: true,
  paths: [...issuerPaths, ...rolePaths, ...signPaths, ...passwordPaths],
  open: ({ random, keyWork, limits, wallMs }) => ({ random, work: keyWork ?? ownKeyWork, limits, wallMs }),
  vaultImport,
  secrets: [passwordSecret],
});

async function fillAuthority(mount: ImportedMount): Promise<void> {
  const { data } = mount;
  const privateKey = data.json("config/ca_private_key")?.key;
  const publicKey = data.json("config/ca_public_key")?.key;
  if (privateKey) {
    await mount.write("config/ca", {
      private_key: privateKey,
      public_key: publicKey,
      generate_signing_key: false,
    });
    mount.came("SSH CAs");
    return;
  }
  const first = data.json("config/issuers")?.default;
  for await (const [id, record] of data.records("config/issuer/")) {
    const { private_key, public_key, name = "" } = record;
    await mount.write(name ? `issuers/import/${name}` : "issuers/import", {
      private_key,
      public_key,
      generate_signing_key: false,
      set_default: id === first,
    });
    mount.came("SSH CAs");
  }
}

function roleParameters(record: VaultRecord): JsonObject {
  // A wildcard from a template is literal here, and only host principals match as patterns. The write
  // rejects a role that depends on OpenBao's restriction.
  const isNeeded = record[WILDCARDS] === false && record.allowed_domains_template === true;
  const named = Object.entries(record)
    .filter(([name]) => name !== WILDCARDS || isNeeded)
    .filter(([name, value]) => !OWN.has(name) && value !== null && value !== "")
    .map(([name, value]) => [
      OTHER_NAMES[name] ?? name,
      name === "not_before_duration" ? secondsOf(value) : value,
    ]);
  return Object.fromEntries(named);
}
