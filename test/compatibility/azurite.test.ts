// The contract of shared stores at Azurite, Microsoft's emulator of Blob Storage, which verifies signatures.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BlobContainer } from "#physical/objects/blob-container.ts";
import { ObjectStore } from "#physical/objects/object-store.ts";
import { cloudContext } from "#test/cloud-context.ts";
import {
  AZURITE_ACCOUNT,
  AZURITE_KEY,
  emulatorMissing,
  startEmulator,
} from "#test/shared-store/servers/cloud-emulators.ts";
import type { StoreServer } from "#test/shared-store/servers/store-server.ts";
import { runStoreContract } from "../conformance/shared-store-contract.ts";

function open(port: number, container: string, key = AZURITE_KEY): Promise<ObjectStore> {
  const context = cloudContext();
  const granted = { value: { accountKey: Buffer.from(key, "base64") }, endsAtMs: undefined };
  const calls = new BlobContainer({
    endpoint: `http://127.0.0.1:${port}/${AZURITE_ACCOUNT}`,
    accountName: AZURITE_ACCOUNT,
    container,
    credentials: { obtain: async () => granted, files: [], isAboutCredentials: () => false },
    tls: {},
    maxConnections: 4,
    context,
  });
  return ObjectStore.open(calls, { pause: context.pause, isReadOnly: false, path: "a b/ü" });
}

runStoreContract<StoreServer>({
  name: "Azurite",
  skip: emulatorMissing("azure")(),
  start: () => startEmulator("azure"),
  portOf: ({ port }) => port,
  open: (_server, container, port) => open(port, container),
  more: (server) => {
    test("a wrong account key is reported at the start", async () => {
      await assert.rejects(open(server().port, "wrong", btoa("wrong")), /returned 403/);
    });
  },
});
