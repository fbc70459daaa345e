// The Secrets that the Helm chart's Job generates.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import { createMissingSecrets } from "#apps/cli/commands/kubernetes/release-secrets.ts";
import { type KubernetesCall, KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";

const WANTED = {
  namespace: "vault",
  tls: "tls",
  dnsNames: ["vault.vault"],
  sealKey: "seal",
  password: "unseal",
};

interface Secret {
  metadata: { name?: string; annotations?: Record<string, string> };
  immutable?: boolean;
  data: Record<string, string>;
}

async function generate(secrets: Record<string, Secret>): Promise<Record<string, Secret>> {
  const api = async ({ method, path, body = "" }: KubernetesCall): Promise<string> => {
    const sent: Secret = JSON.parse(body);
    const name = sent.metadata.name ?? path.slice(path.lastIndexOf("/") + 1);
    if (method === "PATCH" && !secrets[name]) throw new KubernetesError(404, "not found");
    secrets[name] = { ...secrets[name], ...sent };
    return JSON.stringify(secrets[name]);
  };
  await createMissingSecrets(api, WANTED, () => {});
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
    createMissingSecrets(api, WANTED, () => {}),
    /403: forbidden/,
  );
});
