// Injectors that the Kubernetes API trusts by their own certificates.
import assert from "node:assert/strict";
import { test } from "node:test";
import { connect } from "node:tls";
import { OwnCertificate } from "#apps/kubernetes/injector/certificate/server-certificate.ts";
import { WebhookTrust, withCertificates } from "#apps/kubernetes/injector/certificate/webhook-trust.ts";
import { Injector } from "#apps/kubernetes/injector/injector.ts";
import { readFlags } from "#apps/kubernetes/injector/settings/injector-flags.ts";
import { injectorSettings } from "#apps/kubernetes/injector/settings/injector-settings.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { FakeKubernetesApi } from "#test/fakes/fake-kubernetes-api.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const PATH = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/cfg";
const HOST = "injector.vault.svc";
const DAY_MS = 86_400_000;

async function startApi(): Promise<FakeKubernetesApi> {
  const api = await FakeKubernetesApi.start();
  api.objects.set(PATH, { metadata: { resourceVersion: "1" }, webhooks: [{ clientConfig: {} }] });
  return api;
}

function bundleOf(api: FakeKubernetesApi): string {
  const { webhooks } = api.objects.get(PATH) as { webhooks?: { clientConfig: { caBundle?: string } }[] };
  return Buffer.from(webhooks?.[0]?.clientConfig.caBundle ?? "", "base64").toString();
}

const countOf = (bundle: string) => bundle.split("BEGIN CERTIFICATE").length - 1;

/** Whether a client that trusts the bundle alone takes the server on this port. */
function isTrusted(port: number, ca: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: "127.0.0.1", port, servername: HOST, ca });
    const end = (isGood: boolean) => () => {
      socket.destroy();
      resolve(isGood);
    };
    socket.once("secureConnect", end(true)).once("error", end(false));
  });
}

test("replicas add their certificates to the webhook's bundle, and restore them if it is emptied", async () => {
  await using api = await startApi();
  const ports = [await freePort(), await freePort()];
  const lines: Parameters<typeof recordingLogger>[0] = [];
  const injectors = ports.map((port) => {
    const environment = {
      KUBERNETES_SERVICE_HOST: "127.0.0.1",
      KUBERNETES_SERVICE_PORT: String(api.port),
      AGENT_INJECT_LISTEN: `127.0.0.1:${port}`,
      AGENT_INJECT_VAULT_ADDR: "https://vault.vault.svc:8200",
      AGENT_INJECT_TLS_AUTO: "cfg",
      AGENT_INJECT_TLS_AUTO_HOSTS: HOST,
      AGENT_INJECT_USE_LEADER_ELECTOR: "true",
    };
    const settings = injectorSettings(readFlags([], environment).texts);
    return new Injector({
      settings,
      environment,
      logger: recordingLogger(lines),
      serviceAccount: api.folder,
    });
  });
  const running = injectors.map((injector) => injector.run());
  try {
    const areTrusted = async () =>
      (await Promise.all(ports.map((port) => isTrusted(port, bundleOf(api))))).every(Boolean) || undefined;
    await until("both to be trusted", areTrusted);
    api.objects.set(PATH, {
      metadata: { resourceVersion: "9" },
      webhooks: [{ clientConfig: { caBundle: "" } }],
    });
    await until("both to be trusted again", areTrusted);
  } finally {
    for (const injector of injectors) injector.stop();
    await Promise.all(running);
  }
  assert.deepEqual(
    lines.filter(({ level }) => level === "error"),
    [],
  );
});

test("Helm 4 stays the only manager of the webhook, or it would reject the next upgrade", async () => {
  await using api = await startApi();
  const helm = { manager: "helm", operation: "Apply" };
  api.objects.set(PATH, {
    metadata: { resourceVersion: "1", managedFields: [helm] },
    webhooks: [{ clientConfig: { caBundle: "" } }],
  });
  const endpoint = { host: "127.0.0.1", port: api.port, serviceAccount: api.folder };
  const trust = new WebhookTrust(endpoint, "cfg");
  const { certificatePem } = await makeSelfSignedCertificate({ names: [HOST], addresses: [] });
  assert.equal(await trust.add(certificatePem, Date.now()), true);
  assert.equal(countOf(bundleOf(api)), 1);
  assert.deepEqual(api.objects.get(PATH)?.metadata.managedFields, [helm]);
});

test("a certificate is renewed after 20 days, and served once the API knows it", async () => {
  await using api = await startApi();
  const endpoint = { host: "127.0.0.1", port: api.port, serviceAccount: api.folder };
  const own = new OwnCertificate({ hosts: [HOST], trust: new WebhookTrust(endpoint, "cfg") });
  const now = Date.now();
  const first = await own.current(now);
  assert.equal(await own.current(now + 19 * DAY_MS), first);
  assert.equal(await own.current(now + 21 * DAY_MS), first);
  assert.equal(countOf(bundleOf(api)), 2);
  const second = await own.current(now + 21 * DAY_MS);
  assert.notEqual(second, first);
  assert.ok(bundleOf(api).includes(second.certificatePem.trim().slice(30, 200)));
  api.rejection = { status: 403, message: "no patch for you" };
  await assert.rejects(own.current(now + 42 * DAY_MS), /403: no patch for you/);
});

test("expired certificates leave the bundle, which never exceeds sixteen", async () => {
  const made = await Promise.all(
    Array.from({ length: 18 }, () =>
      makeSelfSignedCertificate({ names: [HOST], addresses: [], validDays: 5 }),
    ),
  );
  const pems = made.map(({ certificatePem }) => `${certificatePem}\n`);
  const last = pems.at(-1) ?? "";
  assert.equal(withCertificates(pems.join(""), last, Date.now()), undefined);
  const full = withCertificates(pems.slice(0, -1).join(""), last, Date.now()) ?? "";
  assert.equal(countOf(full), 16);
  assert.equal(countOf(withCertificates(pems.slice(0, -1).join(""), last, Date.now() + 9 * DAY_MS) ?? ""), 1);
});
