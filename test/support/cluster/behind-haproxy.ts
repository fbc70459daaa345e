// Three nodes with certificates of a private CA, behind an HAProxy that passes TLS through and prefers standbys.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";
import { startCluster } from "./start-cluster.ts";

export async function startBehindHaproxy() {
  await using starting = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), "coffer-haproxy-"));
  starting.defer(() => rmSync(folder, { recursive: true }));
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  const authority = await TestAuthority.root();
  const { pem, keyPem } = await authority.issue({ names: [{ type: "ip", value: "127.0.0.1" }] });
  const tls = `tls_cert_file = "${file("tls.pem", pem)}"\ntls_key_file = "${file("tls.key", keyPem)}"`;
  const [port, ...ports] = await Promise.all([0, 1, 2, 3].map(() => freePort()));
  const hostOf = (name: string): string => `127.0.0.1:${ports[Number(name.at(-1)) - 1]}`;
  const cluster = starting.use(
    await startCluster({
      nodes: 3,
      seal: "shamir",
      keys: { shares: 3, threshold: 2 },
      configOf: (name) => `ui = true\nlistener "tcp" {\naddress = "${hostOf(name)}"\n${tls}\n}`,
      apiAddressOf: (name) => `https://${hostOf(name)}`,
    }),
  );
  // Health checks use each node's other listener, which saves their TLS handshakes.
  const servers = cluster.nodes.map(
    ({ name, address }) => `server ${name} ${hostOf(name)} check port ${new URL(address).port}`,
  );
  const backend = (name: string, status: string): string => `backend ${name}
  option httpchk GET /v1/sys/health
  http-check expect status ${status}
  default-server inter 500ms fall 1 rise 1
  ${servers.join("\n  ")}`;
  const config = `defaults
  mode tcp
  timeout connect 5s
  timeout check 10s
  timeout client 5m
  timeout server 5m
  retries 3
  option redispatch 1
frontend api
  bind 127.0.0.1:${port}
  use_backend standbys if { nbsrv(standbys) gt 0 }
  default_backend running
${backend("standbys", "429")}
${backend("running", "200-499")}
`;
  const haproxy = spawn("haproxy", ["-db", "-f", file("haproxy.cfg", config)], { stdio: "ignore" });
  starting.defer(() => void haproxy.kill("SIGKILL"));
  const address = `https://127.0.0.1:${port}`;
  await until("HAProxy leads only to standbys", async () => {
    using client = new HttpClient({ address, ca: authority.own.pem });
    const responses = await Promise.all([1, 2, 3].map(() => client.get("/v1/sys/health")));
    return responses.every(({ status }) => status === 429);
  });
  const caFile = file("ca.pem", authority.own.pem);
  const started = starting.move();
  return { cluster, address, caFile, [Symbol.asyncDispose]: () => started.disposeAsync() };
}
