import { kmipEngine } from "#engines/kmip/kmip-engine.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import { done, ROLE } from "#test/kmip/kmip-stage.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

// Ed25519 signs in one way only, so that two certificates of the same content are equal.
const made = await makeKey({ type: "ed25519", bits: 256 });
const keyWork: KeyWork = { use: (work) => work(), make: async () => made as never };
const random = { bytes: (length: number) => new Uint8Array(length).fill(7) };

runEngineContract({
  name: "kmip",
  engine: { ...kmipEngine, open: (context) => kmipEngine.open({ ...context, random, keyWork }) },
  mount: { path: "kmip/", type: "kmip" },
  samples: {
    scope: "storage",
    role: "array",
    name: "second",
    ca: "second",
    address: "127.0.0.1:5697",
    serial_number: "9332349588516024092349588516024092349",
    serial: "7",
    operations: "get",
  },
  settings: {
    "scope/:scope/role/:role": { operation_get: true },
    "listener/:name": { ca: "second", address: "127.0.0.1:5697" },
  },
  variants: [{ additional_client_cas: ["second"] }, { operation_all: true, operation_get: undefined }],
  async prepare(core) {
    await done(core.post("kmip/config"));
    await done(core.post("kmip/ca/second/generate"));
    await done(core.post("kmip/listener/second", { ca: "second", address: "127.0.0.1:5697" }));
    await done(core.post("kmip/scope/storage"));
    await done(core.post(ROLE, { operation_get: true }));
    await done(core.post(`${ROLE}/credential/generate`));
  },
});
