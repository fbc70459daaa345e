// ssh: certificates for users and hosts of OpenSSH, and one-time passwords by vault-ssh-helper.
import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { signPaths } from "./certificates/sign-paths.ts";
import { issuerPaths } from "./issuers/issuer-paths.ts";
import { passwordPaths, passwordSecret } from "./passwords/password-paths.ts";
import { rolePaths } from "./roles/role-paths.ts";
import type { SshMount } from "./ssh-mount.ts";
import { vaultImport } from "./vault-import.ts";

export const sshEngine = defineEngine<SshMount>({
  type: "ssh",
  kind: "secret",
  isTransactional: true,
  paths: [...issuerPaths, ...rolePaths, ...signPaths, ...passwordPaths],
  open: ({ random, keyWork, limits, wallMs }) => ({ random, work: keyWork ?? ownKeyWork, limits, wallMs }),
  vaultImport,
  secrets: [passwordSecret],
});
