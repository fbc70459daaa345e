import "reflect-metadata";
import assert from "node:assert/strict";
import { createPrivateKey } from "node:crypto";
import { test } from "node:test";
import { Pkcs10CertificateRequestGenerator, SubjectAlternativeNameExtension } from "@peculiar/x509";
import { certificateIn } from "#lib/templates/vault/existing-certificate.ts";
import { issue } from "#test/certificates/test-authority.ts";

const OTHER_NAMES = [
  { type: "ip", value: "10.0.0.1" },
  { type: "url", value: "spiffe://shop/web" },
] as const;

const { pem, keyPem } = await issue({
  subject: "CN=web.shop",
  names: [{ type: "dns", value: "www.shop" }, ...OTHER_NAMES],
});

const SANS = { alt_names: "www.shop", ip_sans: "10.0.0.1", uri_sans: "spiffe://shop/web" };

const CHANGES: readonly (readonly [change: Readonly<Record<string, string>>, isIn: boolean])[] = [
  [{}, true],
  [{ alt_names: "www.shop, web.shop" }, true],
  [{ alt_names: "api.shop" }, false],
  [{ alt_names: "" }, false],
  [{ common_name: "www.shop", alt_names: "web.shop" }, false],
  [{ ip_sans: "10.0.0.1,10.0.0.2" }, false],
  [{ ip_sans: "10.0.0" }, false],
  [{ ip_sans: "" }, false],
  [{ uri_sans: "spiffe://shop/api" }, false],
  [{ uri_sans: "" }, false],
  [{ other_sans: "1.3.6.1.4.1.311.20.2.3;UTF8:web@shop" }, false],
];

for (const [change, isIn] of CHANGES) {
  test(`a request with ${JSON.stringify(change)} ${isIn ? "keeps" : "replaces"} the certificate`, () => {
    const data = { common_name: "web.shop", ...SANS, ...change };
    const found = certificateIn(`${pem}\n${keyPem}`, { kind: "certificate", path: "pki/issue/web", data });
    assert.equal(found?.response.certificate, isIn ? `${pem}\n` : undefined);
  });
}

const CSRS: readonly (readonly [name: string, san: string, data: Record<string, string>, isKept: boolean])[] =
  [
    ["web.shop", "www.shop", {}, true],
    ["api.shop", "www.shop", {}, false],
    ["node", "node", { common_name: "web.shop", ...SANS }, true],
    ["web.shop", "www.shop", { common_name: "ignored.shop", alt_names: "ignored.shop" }, true],
    ["web.shop", "node", { common_name: "ignored.shop", ...SANS }, true],
    ["node", "www.shop", { common_name: "api.shop" }, false],
    ["web.shop", "node", { ...SANS, alt_names: "api.shop" }, false],
    ["web.shop", "", {}, false],
    ["web.shop", "", SANS, true],
    ["web.shop", "", { ...SANS, alt_names: "www.shop,api.shop" }, false],
    ["web.shop", "web.shop", { ...SANS, alt_names: "www.shop,api.shop" }, false],
  ];

for (const [name, san, parameters, isKept] of CSRS) {
  test(`a new CSR for ${name} and ${san || "no SAN"} with ${JSON.stringify(parameters)} ${isKept ? "keeps" : "replaces"} the certificate`, async () => {
    const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
    const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
    const request = await Pkcs10CertificateRequestGenerator.create({
      name: `CN=${name}`,
      keys,
      extensions:
        san === ""
          ? []
          : [new SubjectAlternativeNameExtension([{ type: "dns", value: san }, ...OTHER_NAMES])],
      signingAlgorithm: algorithm,
    });
    const data = { ...parameters, csr: request.toString("pem") };
    const found = certificateIn(pem, { kind: "certificate", path: "pki/sign/web", data });
    assert.equal(found?.response.certificate, isKept ? `${pem}\n` : undefined);
  });
}

test("a certificate is reused if it is repeated, but not if another one has the same names", async () => {
  const { pem, keyPem } = await issue({ subject: "CN=web.shop" });
  const other = await issue({ subject: "CN=web.shop" });
  const call = { kind: "certificate", path: "pki/issue/web", data: { common_name: "web.shop" } } as const;
  assert.ok(certificateIn([pem, keyPem, pem].join("\n"), call));
  assert.equal(certificateIn([pem, keyPem, other.pem, other.keyPem].join("\n"), call), undefined);
});

test("an internationalized name matches its Punycode", async () => {
  const { pem, keyPem } = await issue({
    subject: "CN=web",
    names: [{ type: "dns", value: "xn--bcher-kva.shop" }],
  });
  const data = { common_name: "web", alt_names: "bücher.shop" };
  assert.ok(certificateIn(`${pem}\n${keyPem}`, { kind: "certificate", path: "pki/issue/web", data }));
});

test("a key in another format is not reused for private_key_format=pkcs8", () => {
  const data = { common_name: "web.shop", ...SANS, private_key_format: "pkcs8" };
  const isReused = (type: "sec1" | "pkcs8") => {
    const file = `${pem}\n${createPrivateKey(keyPem).export({ type, format: "pem" })}`;
    return certificateIn(file, { kind: "certificate", path: "pki/issue/web", data }) !== undefined;
  };
  assert.deepEqual([isReused("sec1"), isReused("pkcs8")], [false, true]);
});
