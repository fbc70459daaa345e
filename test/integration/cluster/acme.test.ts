// Clients of ACME get, renew and revoke certificates through a load balancer while the leaders of three nodes are killed.
import assert from "node:assert/strict";
import { generateKeyPairSync, randomInt, X509Certificate } from "node:crypto";
import { after, describe, test } from "node:test";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { ACME_BASE, AcmeClient, type AcmeResponse, type AcmeServer, show } from "#test/acme/acme-client.ts";
import { Certbot } from "#test/acme/certbot.ts";
import { Hosts } from "#test/acme/hosts.ts";
import { LoadBalancer } from "#test/cluster/load-balancer.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";
import { foreignTool } from "../../compatibility/foreign-tool.ts";

/** Of this machine, for proofs at the ports that clients cannot choose. */
const [WEB, OWN] = [1, 2].map((host) => `127.${randomInt(1, 255)}.${randomInt(256)}.${host}`) as [
  string,
  string,
];
const KILLS = 1;

const isRoot = process.getuid?.() === 0;
const skip = isRoot ? foreignTool("certbot", ["--version"]).skip : "only root may listen on port 80";

describe("ACME of three nodes", { skip }, async () => {
  const own = await makeSelfSignedCertificate({ names: ["localhost"], addresses: ["127.0.0.1"] });
  const cluster = await startCluster({ nodes: 3 });
  const balancer = await LoadBalancer.before(
    cluster.nodes.map(({ address }) => Number(new URL(address).port)),
    own,
  );
  const hosts = await Hosts.start({ address: OWN, ports: { http: 80, https: 443 } });
  const records = await Hosts.start({ address: WEB });
  after(async () => {
    await cluster[Symbol.asyncDispose]();
    await Promise.all([balancer, hosts, records].map((one) => one[Symbol.asyncDispose]()));
  });
  process.on("exit", (code) => {
    if (code !== 0) process.stderr.write(cluster.output);
  });
  const root = cluster.root(cluster.node(0));
  const base = `https://127.0.0.1:${balancer.port}/v1/servers`;
  await offerAcme(cluster, "servers", { path: base, resolver: records.resolver });
  await offerAcme(cluster, "pki", { path: ACME_BASE, resolver: hosts.resolver });
  const policy = { eab_policy: "new-account-required" };
  await writeUntilTaken(root, "/v1/servers/config/acme", policy);

  test("certbot gets, renews and revokes all the time, and no order hangs", {
    timeout: 600_000,
  }, async () => {
    const ca = new X509Certificate((await root.get("/v1/servers/cert/ca")).data.certificate);
    const server = `${base}/acme/directory`;
    const trusted = own.certificatePem;
    using first = new Certbot({ server, trusted, name: "www.example.org", address: WEB });
    using second = new Certbot({ server, trusted, name: "*.example.org" });
    records.texts.get = (name) => second.textOf(name);
    const lives = [first, second].map((certbot) => new Life(certbot, ca));
    for (const certbot of [first, second]) {
      await certbot.register((await root.put("/v1/servers/acme/new-eab")).expect(200).data);
    }
    const living = lives.map((life) => life.live());
    for (let kill = 0; kill < KILLS; kill++) {
      const before = lives.map(({ rounds }) => rounds);
      await killLeader(cluster);
      await until(
        "each client has come round again",
        () => lives.every(({ rounds }, at) => rounds > (before[at] ?? 0)) || undefined,
        240_000,
      );
    }
    for (const life of lives) life.end();
    await Promise.all(living);
    const failures = lives.flatMap((life) => life.failures);
    // Only a client of the killed node sees errors, on at most its two connections.
    assert.ok(failures.length <= 2 * KILLS * lives.length, failures.join("\n"));
    const { keys } = (await cluster.root(await cluster.leader()).list("/v1/servers/certs/revoked")).data;
    const revoked = lives.flatMap((life) => life.revoked);
    assert.deepEqual(
      revoked.filter((serial) => !keys.includes(serial)),
      [],
    );
  });

  test("a nonce is good at every node, and a leader's death stops neither a proof nor an order", async () => {
    const nodes = new AnyNode(cluster);
    const client = new AcmeClient(nodes);
    assert.equal((await client.register()).status, 201);
    const { body: order, headers } = await client.order("late.example.org");
    const challenge = await show(hosts, client, order.authorizations[0], "http-01");
    const files = new Map(hosts.files);
    hosts.files.clear();
    assert.equal((await client.send(challenge, {})).body.status, "processing");
    await killLeader(cluster);
    for (const [name, content] of files) hosts.files.set(name, content);
    await until(
      "the host is asked again",
      async () => (await client.send(challenge)).body.status === "valid" || undefined,
      60_000,
    );
    const { csr } = await client.csr(["late.example.org"]);
    assert.equal((await client.send(order.finalize, { csr })).body.status, "valid");
    // A client may send these requests twice, because the first response was lost.
    assert.equal((await client.send(order.finalize, { csr })).body.status, "valid");
    assert.equal((await client.send(headers.Location ?? "")).body.status, "valid");
    assert.ok(nodes.turn > 8);
  });

  test("tls-alpn-01, another key, and when to renew, each step at another node", async () => {
    const nodes = new AnyNode(cluster);
    const client = new AcmeClient(nodes);
    await client.register();
    const { body: order } = await client.order("tls.example.org");
    const challenge = await show(hosts, client, order.authorizations[0], "tls-alpn-01");
    assert.equal((await client.send(challenge, {})).body.status, "valid");
    const next = new AcmeClient(nodes, "acme", generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey);
    const url = `${ACME_BASE}/acme/key-change`;
    const inner = next.signed({ url, jwk: next.jwk }, { account: client.kid, oldKey: client.jwk });
    assert.equal((await client.send("key-change", inner)).status, 200);
    next.kid = client.kid;
    const { csr } = await next.csr(["tls.example.org"]);
    const { body: valid } = await next.send(order.finalize, { csr });
    const leaf = new X509Certificate((await next.send(valid.certificate)).body);
    const id = `AAAA.${Buffer.from(leaf.serialNumber, "hex").toString("base64url")}`;
    const { body: info } = await nodes.request({ method: "GET", path: `pki/acme/renewal-info/${id}` });
    assert.ok(Date.parse(info.suggestedWindow.end) < leaf.validToDate.getTime());
    const certificate = leaf.raw.toString("base64url");
    assert.equal((await next.send("revoke-cert", { certificate })).status, 200);
  });
});

interface Offer {
  readonly path: string;
  readonly resolver: string;
}

async function offerAcme(cluster: TestCluster, mount: string, { path, resolver }: Offer): Promise<void> {
  const root = cluster.root(cluster.node(0));
  await writeUntilTaken(root, `/v1/sys/mounts/${mount}`, {
    type: "pki",
    config: { max_lease_ttl: "87600h" },
  });
  const ca = { common_name: "Example Root", key_type: "ec", ttl: "87600h" };
  await writeUntilTaken(root, `/v1/${mount}/root/generate/internal`, ca);
  await writeUntilTaken(root, `/v1/${mount}/config/cluster`, { path });
  await writeUntilTaken(root, `/v1/${mount}/config/acme`, {
    enabled: true,
    dns_resolver: resolver,
    challenge_permitted_ip_ranges: "127.0.0.0/8",
  });
}

async function killLeader(cluster: TestCluster): Promise<void> {
  const leader = await cluster.leader();
  await leader.end("SIGKILL");
  await cluster.leader();
  await leader.start();
  await cluster.whole();
}

/** Gets, renews and revokes, over and over. */
class Life {
  readonly failures: string[] = [];
  /** Serial numbers. */
  readonly revoked: string[] = [];
  rounds = 0;
  readonly #certbot: Certbot;
  readonly #ca: X509Certificate;
  #isOn = true;

  constructor(certbot: Certbot, ca: X509Certificate) {
    this.#certbot = certbot;
    this.#ca = ca;
  }

  end(): void {
    this.#isOn = false;
  }

  async live(): Promise<void> {
    while (this.#isOn) {
      const first = await this.#obtain(() => this.#certbot.get());
      const second = await this.#obtain(() => this.#certbot.renew());
      assert.notEqual(first, second);
      await this.#insist(() => this.#certbot.revoke());
      this.revoked.push(second);
      this.rounds++;
    }
  }

  /** The serial number of what came of it. */
  async #obtain(run: () => Promise<string>): Promise<string> {
    await this.#insist(run);
    const leaf = new X509Certificate(this.#certbot.chain);
    assert.ok(leaf.verify(this.#ca.publicKey));
    return (leaf.serialNumber.toLowerCase().match(/../g) ?? []).join(":");
  }

  /** As a timer of systemd does: what has failed is tried again later. */
  async #insist(run: () => Promise<string>): Promise<void> {
    for (;;) {
      try {
        await run();
        return;
      } catch (error) {
        const { message } = error as Error;
        if (/already revoked/.test(message)) return;
        this.failures.push(message);
        if (this.failures.length > 3 * KILLS) throw error;
      }
    }
  }
}

/** Each request goes to another node than the one before. */
class AnyNode implements AcmeServer {
  turn = 0;
  readonly #cluster: TestCluster;

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  async request({ method, path }: { method: "GET"; path: string }): Promise<AcmeResponse> {
    return responseOf(await this.#next.send({ method, path: `/v1/${path}` }));
  }

  async post(path: string, body: Record<string, string>): Promise<AcmeResponse> {
    const headers = { "Content-Type": "application/jose+json" };
    return responseOf(await this.#next.send({ method: "POST", path: `/v1/${path}`, body, headers }));
  }

  get #next() {
    const { running } = this.#cluster;
    return this.#cluster.node(this.turn++ % running.length).client;
  }
}

function responseOf({ status, headers, text }: HttpResponse): AcmeResponse {
  const isJson = String(headers["content-type"]).includes("json");
  return {
    status,
    headers: {
      "Replay-Nonce": String(headers["replay-nonce"] ?? ""),
      Location: String(headers.location ?? ""),
    },
    body: isJson && text !== "" ? JSON.parse(text) : text,
  };
}
