// transit: encryption as a service, with keys that stay on the server.
import { concatBytes, encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { hashTool, randomTool } from "#sdk/framework/hash-and-random.ts";
import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import { withoutManagedKeys } from "#sdk/framework/managed-key-fields.ts";
import { defineEngine, type RotatedKey } from "#sdk/logical/engine.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { nextRotationMs, rotateDue } from "./keys/key-rotation.ts";
import { listKeys, readKey } from "./keys/stored-keys.ts";
import { newestOf } from "./keys/transit-key.ts";
import { backupPaths } from "./paths/backup-paths.ts";
import { certificatePaths } from "./paths/certificate-paths.ts";
import { datakeyPath } from "./paths/datakey-path.ts";
import { deriveKeyPath } from "./paths/derive-key-path.ts";
import { decryptPath, encryptPath, rewrapPath } from "./paths/encryption-paths.ts";
import { byokExportPaths, exportPaths } from "./paths/export-paths.ts";
import { hmacPaths } from "./paths/hmac-path.ts";
import { importPaths } from "./paths/import-paths.ts";
import { keyConfigPath, keyPath, keysPath } from "./paths/keys-paths.ts";
import { cacheConfigPath, keysConfigPath } from "./paths/mount-config-paths.ts";
import { rotationPaths } from "./paths/rotation-paths.ts";
import { signPaths, verifyPaths } from "./paths/signature-paths.ts";
import { TransitMount } from "./transit-mount.ts";

const hashPaths = hashTool.suffixes.map((suffix) =>
  definePath<TransitMount>()(hashTool.fields, {
    pattern: suffix,
    summary: hashTool.summary,
    operations: { update: reads((_mount, call) => hashTool.run(call), { summary: "Hash an input." }) },
  }),
);

const randomPaths = randomTool.suffixes.map((suffix) =>
  definePath<TransitMount>()(randomTool.fields, {
    pattern: suffix,
    summary: randomTool.summary,
    operations: {
      update: reads((_mount, call) => randomTool.run(call), { summary: "Generate random bytes." }),
    },
  }),
);

const NO_ARCHIVE = utf8("null");

const vaultImport: VaultImport = {
  async fill(mount) {
    const { data } = mount;
    for await (const name of data.names("policy/")) {
      const policy = data.bytes(`policy/${name}`);
      // Skips the wrapping key (`import/…`): clients fetch the new one.
      if (!policy || name.includes("/")) continue;
      const archive = data.bytes(`archive/${name}`) ?? NO_ARCHIVE;
      const backup = concatBytes(utf8('{"policy":'), policy, utf8(',"archived_keys":'), archive, utf8("}"));
      try {
        await mount.write(`restore/${name}`, { backup: encodeBase64(backup), force: true });
        mount.imported("transit keys");
      } catch (error) {
        mount.skipped(`the transit key ${name}`, String((error as Error).message));
      } finally {
        backup.fill(0);
      }
    }
    for (const name of ["keys", "cache"]) {
      const settings = data.json(`config/${name}`);
      if (settings) await mount.write(name === "cache" ? "cache-config" : "config/keys", settings);
    }
  },
};

async function* rotatedKeys({ cachedStorage }: MountViews): AsyncGenerator<RotatedKey> {
  for (const name of await listKeys(cachedStorage, {})) {
    const key = readKey(cachedStorage, name);
    if (!key) continue;
    const changedMs = newestOf(key).createdMs;
    const nextMs = nextRotationMs(key);
    yield { name, changedMs, nextMs, renewedAt: `keys/${name}/rotate`, describedAt: `keys/${name}` };
  }
}

export const transitEngine = defineEngine<TransitMount>({
  type: "transit",
  kind: "secret",
  isTransactional: true,
  paths: [
    encryptPath,
    decryptPath,
    rewrapPath,
    datakeyPath,
    ...hmacPaths,
    ...signPaths,
    ...verifyPaths,
    keysPath,
    keyPath,
    keyConfigPath,
    ...rotationPaths,
    ...certificatePaths,
    ...importPaths,
    ...byokExportPaths,
    ...exportPaths,
    ...backupPaths,
    deriveKeyPath,
    ...hashPaths,
    ...randomPaths,
    keysConfigPath,
    cacheConfigPath,
  ],
  open: ({ random, keyWork: work = ownKeyWork, managedKey = withoutManagedKeys }) =>
    new TransitMount(random, {
      use: (use) => work.use(use),
      make: (make, request) => work.make(make, request),
      managedKey,
    }),
  vaultImport,
  rotatedKeys,
  periodicTask: { step: (mount, views, after) => rotateDue(mount, views, after) },
});
