// kmip: serves keys to storage systems, hypervisors and databases over OASIS KMIP 1.0 to 1.4.
import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { caPaths } from "./certificates/ca-paths.ts";
import { importPath } from "./certificates/import-path.ts";
import type { KmipMount } from "./kmip-mount.ts";
import { configPath } from "./listeners/config-path.ts";
import { listenerPaths } from "./listeners/listener-paths.ts";
import { messagePath } from "./message-path.ts";
import { credentialPaths } from "./scopes/credential-paths.ts";
import { deleteExpired } from "./scopes/credentials.ts";
import { revokePath } from "./scopes/revoke-path.ts";
import { rolePaths } from "./scopes/role-paths.ts";
import { deleteOldData, scopePaths } from "./scopes/scope-paths.ts";

export const kmipEngine = defineEngine<KmipMount>({
  type: "kmip",
  kind: "secret",
  isTransactional: true,
  paths: [
    configPath,
    ...caPaths,
    importPath,
    ...listenerPaths,
    ...rolePaths,
    ...scopePaths,
    ...credentialPaths,
    revokePath,
    messagePath,
  ],
  periodicTask: {
    async step({ context }, views, after) {
      if (!after && (await deleteOldData(views))) return "";
      return deleteExpired(views, context.wallMs(), after);
    },
  },
  open: (context) => ({ context, keyWork: context.keyWork ?? ownKeyWork }),
});
