// The Secrets that the Helm chart's Job generates.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import { ensureSecrets, type WantedSecrets } from "#apps/cli/commands/kubernetes/release-secrets.ts";
import { type KubernetesCall, KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";

const WANTED = {
  namespace: "vault",
  tls: "tls",
  ca: "ca",
  dnsNames: ["vault.vault"],
  sealKey: "seal",
  password: "unseal",
};

interface Secret {
  metadata: { name?: string; annotations?: Record<string, string> };
  immutable?: boolean;
  data: Record<string, string>;
}

async function generate(
  present: Record<string, Secret>,
  wanted: Partial<WantedSecrets> = {},
): Promise<Record<string, Secret>> {
  const secrets = { ...present };
  const api = async ({ method, path, body = "" }: KubernetesCall): Promise<string> => {
    const sent: Secret = JSON.parse(body);
    const name = sent.metadata?.name ?? path.slice(path.lastIndexOf("/") + 1);
    if (method === "PATCH" && !secrets[name]) throw new KubernetesError(404, "not found");
    secrets[name] = { ...secrets[name], ...sent, data: { ...secrets[name]?.data, ...sent.data } };
    return JSON.stringify(secrets[name]);
  };
  await ensureSecrets(api, { ...WANTED, ...wanted }, () => {});
  return secrets;
}

const decoded = (secret: Secret | undefined, key: string) => Buffer.from(secret?.data[key] ?? "", "base64");

test("generates a certificate, an immutable seal key, and a password with the CA", async () => {
  const { tls, seal, unseal } = await generate({});
  const certificate = new X509Certificate(decoded(tls, "tls.crt"));
  assert.ok(certificate.verify(new X509Certificate(decoded(unseal, "ca.crt")).publicKey));
  assert.equal(certificate.subjectAltName, "DNS:vault.vault, IP Address:127.0.0.1");
  assert.deepEqual([decoded(seal, "key").length, seal?.immutable], [32, true]);
  assert.match(decoded(unseal, "password").toString(), /^\w{32}$/);
});

test("keeps the data of an existing Secret, and protects it from pruning", async () => {
  const { seal } = await generate({ seal: { metadata: {}, data: { key: "b2xk" } } });
  assert.deepEqual(seal?.data, { key: "b2xk" });
  assert.match(seal?.metadata.annotations?.["argocd.argoproj.io/sync-options"] ?? "", /Prune=false/);
});

test("creates nothing if it cannot tell whether a Secret exists", async () => {
  const api = async ({ method }: KubernetesCall): Promise<string> => {
    assert.equal(method, "PATCH");
    throw new KubernetesError(403, "forbidden");
  };
  await assert.rejects(
    ensureSecrets(api, WANTED, () => {}),
    /403: forbidden/,
  );
});

const certificateIn = (secret: Secret | undefined) => new X509Certificate(decoded(secret, "tls.crt"));
const dataOf = (secrets: Record<string, Secret>) => Object.values(secrets).map(({ data }) => data);

function trusts(client: Secret | undefined, server: Secret | undefined): boolean {
  const certificate = certificateIn(server);
  const cas = decoded(client, "ca.crt")
    .toString()
    .split(/(?=-----BEGIN)/)
    .map((pem) => new X509Certificate(pem));
  return cas.some((ca) => certificate.checkIssued(ca) && certificate.verify(ca.publicKey));
}

test("a second run changes nothing", async () => {
  const wanted = { dnsNames: ["*.vault-internal", "Vault.example.com", "vault", "vault"] };
  const first = await generate({}, wanted);
  assert.deepEqual(dataOf(await generate(first, wanted)), dataOf(first));
});

test("a certificate gains a name under the same CA", async () => {
  const first = await generate({});
  const { tls } = await generate(first, { dnsNames: ["vault.vault", "vault.example.com"] });
  assert.ok(certificateIn(tls).checkHost("vault.example.com"));
  assert.ok(trusts(first.tls, tls));
});

test("after seven years, CA and certificate are renewed, and old and new clients trust both", async (t) => {
  const yearMs = 365 * 86_400_000;
  t.mock.timers.enable({ apis: ["Date"], now: Date.now() });
  const first = await generate({});
  t.mock.timers.tick(7 * yearMs);
  const { tls, unseal } = await generate(first);
  assert.ok(Date.parse(certificateIn(tls).validTo) > Date.now() + 9 * yearMs);
  assert.ok(trusts(first.tls, tls) && trusts(tls, first.tls));
  assert.deepEqual(unseal?.data, { ...first.unseal?.data, "ca.crt": tls?.data["ca.crt"] });
});

test("a certificate whose CA has no key stays until it is deleted, and clients get both CAs first", async () => {
  const released = await generate({}, { ca: undefined });
  const { tls: kept, ...others } = await generate(released, { dnsNames: ["vault.example.com"] });
  assert.equal(kept?.data["tls.crt"], released.tls?.data["tls.crt"]);
  const { tls: reissued } = await generate(others);
  for (const client of [kept, reissued, others.unseal])
    assert.ok(trusts(client, kept) && trusts(client, reissued));
});

test("never changes a certificate that an operator supplied", async () => {
  const { own = assert.fail() } = await generate({}, { tls: "own", ca: undefined });
  const { tls } = await generate({ tls: own }, { dnsNames: ["vault.example.com"] });
  assert.deepEqual(tls?.data, own.data);
});
