// pki passes the contract tests of all engines. Answers of two cores are compared, so nothing here is random: whoever asks for an
// RSA key gets the same one, of a type whose signatures do not differ either, and all serial numbers are the same.

import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";
import { done } from "./pki-stage.ts";

const made = await makeKey({ type: "ed25519", bits: 256 });
const keyWork: KeyWork = { use: (work) => work(), make: async () => made as never };
const random = { bytes: (length: number) => new Uint8Array(length).fill(7) };
const { secret } = made.toBytes();
const pem = `-----BEGIN PRIVATE KEY-----\n${Buffer.from(secret).toString("base64")}\n-----END PRIVATE KEY-----`;

/** The other three directories of ACME have the same paths. */
const paths = pkiEngine.paths.filter(({ pattern }) => !/^(?:roles|issuer)\/.*acme\//.test(pattern));

runEngineContract({
  name: "pki",
  engine: { ...pkiEngine, paths, open: (context) => pkiEngine.open({ ...context, random, keyWork }) },
  mount: { path: "pki/", type: "pki" },
  samples: {
    exported: "internal",
    common_name: "a.example",
    issuer_ref: "main",
    key_ref: "main",
    default: "main",
    role: "web",
    name: "other",
    serial: new Array(20).fill("07").join("-"),
    pem_bundle: pem,
    ttl: "1h",
  },
  forms: {
    "issuer/:issuer_ref": { body: { issuer_name: "main" } },
    "key/:key_ref": { body: { key_name: "main" } },
    "cel/roles/:name": { body: { cel_program: { expression: "true" } } },
  },
  async prepare(core) {
    const names = { issuer_name: "main", key_name: "main" };
    await done(core.post("pki/root/generate/internal", { common_name: "Root", ttl: "100h", ...names }));
    await done(core.post("pki/roles/web", { allow_any_name: true }));
    await done(core.post("pki/config/urls", { ocsp_servers: "http://pki.example/ocsp" }));
    await done(core.post("pki/config/cluster", { path: "http://pki.example/v1/pki" }));
  },
});
