// Changes that must not cut off the administrators or clients of a release.
import assert from "node:assert/strict";
import { randomUUID, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:tls";
import { ChartRelease, eventually, run } from "./chart-release.ts";

export async function breakApplicationLogins(release: ChartRelease): Promise<void> {
  await release.operate("a broken auth mount, and the first recovery keys", async () => {
    const config = { kubernetes_host: "https://kubernetes.default.svc" };
    const unauthorized = { ...config, token_reviewer_jwt: await release.kubectl("create token default") };
    using careless = await release.logIn();
    (await careless.put("/v1/auth/kubernetes/config", unauthorized)).expect(204);
    await assert.rejects(release.logIn());
    using admin = await release.logIn("coffer-admin");
    (await admin.put("/v1/auth/kubernetes/config", { ...config, token_reviewer_jwt: "" })).expect(204);
    using repaired = await release.logIn();
    assert.match(await run("helm get notes vault -n vault"), /no recovery keys/);
    (await repaired.put("/v1/sys/rotate/recovery/init", { secret_shares: 5, secret_threshold: 3 })).expect(
      200,
    );
    await eventually("five recovery keys", async () => (await admin.get("/v1/sys/seal-status")).json.n === 5);
  });
}

/** Waits until every pod serves the Secret's certificate. @throws unless it is valid for `ca` and the name */
export async function untilServed(release: ChartRelease, ca: string, servername: string): Promise<void> {
  const { serialNumber } = new X509Certificate(await release.tlsFile("tls"));
  const addresses = await release.kubectl(
    "get pods vault-0 vault-1 vault-2 -o jsonpath='{.items[*].status.podIP}'",
  );
  for (const host of addresses.split(" ")) {
    await eventually(`the certificate for ${servername} at ${host}`, async () => {
      const socket = connect({ host, port: 8200, ca, servername, rejectUnauthorized: true });
      try {
        await once(socket, "secureConnect");
        return socket.getPeerX509Certificate()?.serialNumber === serialNumber;
      } finally {
        socket.destroy();
      }
    });
  }
}

export async function reissueCertificate(release: ChartRelease): Promise<void> {
  const applications = new ChartRelease("default");
  const containers = () =>
    Promise.all([release.containers("-l 'component in (server,webhook)'"), applications.containers("web")]);
  const [ca, before] = [await release.tlsFile("ca"), await containers()];
  await release.operate("a new name and a renewal", async () => {
    await release.upgrade("--set 'server.tls.extraNames={vault.example.com}'");
    await untilServed(release, ca, "vault.example.com");
    await release.kubectl("delete secret vault-tls");
    await release.upgrade();
    await untilServed(release, ca, "vault-0.vault-internal.vault.svc");
  });
  using admin = await release.logIn();
  const password = randomUUID();
  (await admin.put("/v1/secret/data/web/db", { data: { password } })).expect(200);
  const hasPassword = async () =>
    (await applications.kubectl("exec web -c web -- cat /vault/secrets/db")).includes(password);
  await eventually("the change in the running pod", hasPassword);
  assert.deepEqual(await containers(), before, "a pod restarted");
  await applications.kubectl("delete pod web --grace-period=1");
  await applications.kubectl("apply -f deploy/helm/tutorial/web.yaml");
  await eventually("the secret in a new pod", hasPassword);
}
