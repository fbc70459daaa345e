// kmip: keys for disk arrays, hypervisors, backup programs and databases, which fetch them by the Key
// Management Interoperability Protocol (OASIS KMIP 1.0 to 1.4).
//
// listeners/      where the nodes listen, and with which certificates
// certificates/   the authorities of servers and clients
// scopes/         who may do what: scopes, roles, credentials
// objects/        keys and secrets with their attributes, as they are stored
// operations/     one file for each operation of the protocol, or for a few that belong together

import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { caPaths } from "./certificates/ca-paths.ts";
import type { KmipMount } from "./kmip-mount.ts";
import { configPath } from "./listeners/config-path.ts";
import { listenerPaths } from "./listeners/listener-paths.ts";
import { messagePath } from "./message-path.ts";
import { credentialPaths } from "./scopes/credential-paths.ts";
import { deleteExpired } from "./scopes/credentials.ts";
import { rolePaths } from "./scopes/role-paths.ts";
import { deleteOldData, scopePaths } from "./scopes/scope-paths.ts";

export const kmipEngine = defineEngine<KmipMount>({
  type: "kmip",
  kind: "secret",
  paths: [
    configPath,
    ...caPaths,
    ...listenerPaths,
    ...rolePaths,
    ...scopePaths,
    ...credentialPaths,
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
