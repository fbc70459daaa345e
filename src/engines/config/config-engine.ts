// config: application settings with drafts, releases and inheritance, also served to Apollo clients.
import { defineEngine } from "#sdk/logical/engine.ts";
import { notificationPath, servicesPath } from "./apollo/notification-path.ts";
import { openItemPaths, openReleasePaths } from "./apollo/open-api/content-paths.ts";
import { openNamespacePaths } from "./apollo/open-api/namespace-paths.ts";
import { settingsPaths } from "./apollo/settings-paths.ts";
import { grantedClients } from "./applications/application.ts";
import { accessKeyPaths, applicationPaths } from "./applications/application-paths.ts";
import { draftPath, itemPaths } from "./drafts/draft-paths.ts";
import { dataPaths } from "./effective/data-paths.ts";
import { removeSome } from "./namespaces/definition.ts";
import { namespacePaths } from "./namespaces/namespace-paths.ts";
import type { ConfigMount } from "./place.ts";
import { canaryPath } from "./releases/publish.ts";
import { diffPath, releasePaths, rollbackPath } from "./releases/release-paths.ts";

export const configEngine = defineEngine<ConfigMount>({
  type: "config",
  kind: "secret",
  isTransactional: true,
  paths: [
    ...dataPaths,
    ...settingsPaths,
    notificationPath,
    servicesPath,
    ...openItemPaths,
    ...openReleasePaths,
    ...openNamespacePaths,
    draftPath,
    ...itemPaths,
    diffPath,
    ...releasePaths,
    rollbackPath,
    canaryPath,
    ...accessKeyPaths,
    ...namespacePaths,
    ...applicationPaths,
  ],
  grantedClients,
  periodicTask: { isDeferrable: true, step: (_mount, { storage }) => removeSome(storage) },
  open: ({ path, namespacePath, random, wallMs }) => ({ path, namespacePath, random, wallMs }),
});
