// Others judge issued certificates: OpenSSL, and TLS connections of Node.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { connect, createServer } from "node:tls";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { atTime, done, openssl, withFiles, withPki } from "./pki-stage.ts";

const { skip } = openssl;
const CAS = [
  { key_type: "rsa", key_bits: 2048 },
  { key_type: "rsa", key_bits: 2048, use_pss: true },
  { key_type: "ec", key_bits: 256 },
  { key_type: "ec", key_bits: 521 },
  { key_type: "ed25519", key_bits: 0 },
] as const;
const KEYS = [
  { key_type: "rsa", key_bits: 2048 },
  { key_type: "ec", key_bits: 224 },
  { key_type: "ec", key_bits: 256 },
  { key_type: "ec", key_bits: 384 },
  { key_type: "ec", key_bits: 521 },
  { key_type: "ed25519", key_bits: 0 },
] as const;
const NAMES = {
  common_name: "www.example.org",
  alt_names: "api.example.org,ann@example.org",
  ip_sans: "127.0.0.1,2001:db8::1",
  uri_sans: "spiffe://example.org/web",
  other_sans: "1.3.6.1.4.1.311.20.2.3;UTF8:ann@example.org",
};
const YEARS = 3 * 365 * 24;

interface Made {
  readonly root: string;
  readonly ca_chain: readonly string[];
  readonly certificate: string;
  readonly private_key: string;
}

/** A root, a CA below it that is limited to example.org, and a certificate of that one for each type of key. */
async function* spread(core: TestCore, ca: (typeof CAS)[number]): AsyncGenerator<Made & { name: string }> {
  const { use_pss = false } = "use_pss" in ca ? ca : {};
  const ttl = `${YEARS}h`;
  const root = await done(core.post("pki/root/generate/internal", { ...ca, common_name: "Root", ttl }));
  const asked = { ...ca, common_name: "Servers" };
  const { csr } = await done(core.post("below/intermediate/generate/internal", asked));
  const limits = { max_path_length: 0, permitted_dns_domains: "example.org", use_pss };
  const signed = await done(core.post("pki/root/sign-intermediate", { csr, ttl, ...limits }));
  const pem = signed.ca_chain.join("\n");
  await done(core.post("below/intermediate/set-signed", { certificate: `${signed.certificate}\n${pem}` }));
  for (const key of KEYS) {
    const role = { ...key, allow_any_name: true, allowed_uri_sans: "*", allowed_other_sans: "*", use_pss };
    await done(core.post("below/roles/web", role));
    const issued = await done(core.post("below/issue/web", { ...NAMES, remove_roots_from_chain: true }));
    yield { ...issued, root: root.certificate, name: `${key.key_type} ${key.key_bits}` };
  }
}

for (const ca of CAS) {
  const title = `${ca.key_type} ${ca.key_bits}${"use_pss" in ca ? " with PSS" : ""}`;
  test(`OpenSSL and TLS trust certificates for keys of all types below a CA of type ${title}`, {
    skip,
  }, async () => {
    const core = await withPki();
    // TLS judges by the time of day.
    core.clock.advanceMs(Date.now() - core.clock.wallMs());
    for await (const { name, root, ca_chain, certificate, private_key } of spread(core, ca)) {
      const files = { "root.pem": root, "chain.pem": ca_chain.join("\n"), "leaf.pem": certificate };
      const said = await withFiles(files, [
        ...["verify", "-x509_strict", ...atTime(core), "-CAfile", "root.pem", "-untrusted", "chain.pem"],
        ...["-purpose", "sslserver", "-verify_hostname", "api.example.org", "leaf.pem"],
      ]);
      assert.match(said, /: OK/, name);
      // TLS has no signatures with keys of 224 bits.
      if (name !== "ec 224") await shakeHands({ root, ca_chain, certificate, private_key });
    }
  });
}

/** A client that knows the root alone reaches the server by its names, and by no other. */
async function shakeHands({ root, ca_chain, certificate, private_key }: Made): Promise<void> {
  const server = createServer({ key: private_key, cert: [certificate, ...ca_chain].join("\n") });
  server.on("tlsClientError", () => {});
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const reach = async (servername: string): Promise<boolean> => {
    const socket = connect({ port, host: "127.0.0.1", servername, ca: root });
    const isTrusted = await new Promise<boolean>((resolve) => {
      socket.once("secureConnect", () => resolve(socket.authorized)).once("error", () => resolve(false));
    });
    socket.destroy();
    return isTrusted;
  };
  try {
    const keyType = String(new X509Certificate(certificate).publicKey.asymmetricKeyType);
    assert.equal(await reach("www.example.org"), true, keyType);
    assert.equal(await reach("www.example.com"), false, keyType);
  } finally {
    server.close();
  }
}

test("a certificate of a default role has these extensions and no others", async () => {
  const core = await withPki();
  await done(core.post("pki/root/generate/internal", { common_name: "Root", ttl: "87600h" }));
  await done(core.post("pki/roles/web", { allowed_domains: "example.org", allow_subdomains: true }));
  const issued = await done(core.post("pki/issue/web", { common_name: "www.example.org" }));
  const leaf = readCertificate(issued.certificate);
  assert.ok(leaf);
  const root = readCertificate(issued.issuing_ca);
  const hex = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString("hex");
  assert.deepEqual(
    leaf.extensions.map(({ oid, isCritical, value }) => [oid, isCritical, hex(value)]),
    [
      // Key usage: signatures and encryption of keys, which are the uses of RSA.
      ["2.5.29.15", true, "030205a0"],
      // Servers and clients.
      ["2.5.29.37", false, "301406082b0601050507030106082b06010505070302"],
      ["2.5.29.14", false, `0414${hex(leaf.subjectKeyId)}`],
      ["2.5.29.35", false, `30168014${hex(root?.subjectKeyId)}`],
      ["2.5.29.17", false, `3011820f${Buffer.from("www.example.org").toString("hex")}`],
    ],
  );
  assert.ok(leaf.serialNumber.length >= 38);
});
