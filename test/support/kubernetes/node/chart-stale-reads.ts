// Two of a release's three pods stop, while a client reads through the Service.
import assert from "node:assert/strict";
import { ChartRelease, eventually, run } from "./chart-release.ts";

const LIMIT_SECONDS = 60;
const SECRET = "/v1/secret/data/outage";
const release = new ChartRelease("outage");

export async function readWithoutQuorum(): Promise<void> {
  const server = {
    spread: "preferred",
    seal: { static: true },
    initialize: { enabled: true },
    extraConfig: `stale_reads = "${LIMIT_SECONDS}s"`,
  };
  const values = JSON.stringify({ server, injector: { enabled: false } });
  await run(
    `echo '${values}' | helm install vault deploy/helm/coffer -n outage --create-namespace -f - --wait --timeout=10m`,
  );
  using admin = await eventually("a login", () => release.logIn());
  (await admin.put(SECRET, { data: { value: "kept" } })).expect(200);
  const risks = await eventually("three voters on one host", async () => {
    const { quorum_risks = [] } = (await admin.get("/v1/sys/storage/raft/autopilot/state")).data;
    return quorum_risks[0]?.voters.length === 3 && quorum_risks;
  });
  assert.equal(risks[0].name, await release.kubectl("get pod vault-0 -o jsonpath={.spec.nodeName}"));

  const { client_token: token } = (await admin.put("/v1/auth/token/create", {})).expect(200).json.auth;
  await release.kubectl("set image pod/vault-0 pod/vault-1 vault=busybox");
  await release.kubectl("wait --for=jsonpath={.status.readyReplicas}=1 statefulset/vault --timeout=120s");
  const address = await release.kubectl("get service vault -o jsonpath={.spec.clusterIP}");
  // Each read opens a connection, so it fails as soon as the pod leaves the Service.
  const age = async (): Promise<number | undefined> => {
    const curl = `curl -fsk -m 15 -D - -H 'X-Vault-Token: ${token}' https://${address}:8200${SECRET}`;
    const response = await run(curl).catch(() => "");
    return response.includes('"kept"') ? Number(/^age: (\d+)/im.exec(response)?.[1] ?? 0) : undefined;
  };
  let lastAge = await eventually("a stale read", async () => (await age()) || undefined);
  for (let next = await age(); next !== undefined; next = await age()) {
    assert.ok(next <= LIMIT_SECONDS, `a read was ${next} s old`);
    lastAge = next;
  }
  assert.ok(lastAge >= LIMIT_SECONDS - 3, `reads stopped after ${lastAge} s`);
  await release.kubectl("wait --for=condition=Ready=false pod/vault-2 --timeout=30s");
  await run("helm uninstall vault -n outage --wait");
}
