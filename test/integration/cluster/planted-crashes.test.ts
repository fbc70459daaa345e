// Each row plants a bug in one kind of request path on all three nodes, and sends one request that meets it.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { type CrashKind, type CrashSite, PlantedCrashes } from "#test/crashes/planted-crashes.ts";
import type { HttpCall } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

const IS_POISON = 'request.path.includes("poison")';
const SITES = {
  handler: { after: "serve(request, sender) {", when: IS_POISON },
  standbyRead: { after: "async readAsFollower(incoming) {", when: 'incoming.path.includes("poison")' },
  // Every node that runs a request starts an attempt, so a second run anywhere would show.
  anyRun: { after: "runConsistently() {", when: 'this.request.path.includes("poison")' },
  response: { after: "function writeResponse(result) {", when: "result.auth?.metadata?.poison" },
  consensus: {
    after: "#received(link, { proposals, gate, followerGate }) {",
    when: "proposals?.byteLength > 50_000",
  },
  main: { after: "unlock(login) {" },
  keyThread: { after: "function generateRsaSync(bits) {" },
  search: { after: "async #search(query) {" },
} satisfies Record<string, CrashSite>;

const write = (path: string, body: object = { a: "1" }): HttpCall => ({
  method: "POST",
  path: `/v1/${path}`,
  body,
});
const WRITE = write("kv/poison");
const READ: HttpCall = { method: "GET", path: "/v1/kv/poison" };
const FORWARDED_READ = { ...READ, headers: { "X-Vault-Forward": "active-node" } };
const NEW_TOKEN = write("auth/token/create", { meta: { poison: "1" } });
const LARGE_WRITE = write("kv/large", { a: "x".repeat(60_000) });
const NEW_KEY = write("transit/keys/a", { type: "rsa-2048" });

interface Row {
  readonly site: CrashSite;
  readonly call: HttpCall;
  readonly kinds?: readonly CrashKind[];
  /** The node that gets the request. Default: a standby. */
  readonly to?: "leader";
  /** The only node that meets the bug. Default: the leader. */
  readonly meets?: "standby";
  readonly hasLimitedToken?: true;
  /** A key thread holds no state, so its failure only fails the request. */
  readonly survives?: true;
}

const BOTH: readonly CrashKind[] = ["throw", "out-of-memory"];
const REQUESTS: Record<string, Row> = {
  "a forwarded write": { site: SITES.anyRun, call: WRITE, kinds: BOTH },
  "a write at the leader": { site: SITES.handler, call: WRITE, to: "leader" },
  "a forwarded read": { site: SITES.handler, call: FORWARDED_READ, kinds: BOTH },
  "a read that a standby serves": { site: SITES.standbyRead, call: READ, meets: "standby" },
  "a login": { site: SITES.handler, call: write("auth/userpass/login/poison", { password: "a" }) },
  "a write with a limited-use token": { site: SITES.anyRun, call: WRITE, hasLimitedToken: true },
  "an ACME request": { site: SITES.handler, call: write("pki/acme/order/poison/finalize") },
  "the response of a committed write": { site: SITES.response, call: NEW_TOKEN, kinds: BOTH },
  "a search on all nodes": {
    site: SITES.search,
    call: { method: "GET", path: "/v1/sys/internal/ui/activity" },
  },
  "the consensus thread": { site: SITES.consensus, call: LARGE_WRITE },
  "the main thread": { site: SITES.main, call: write("sys/locked-users/ACCESSOR/unlock/poison") },
  "a key thread": { site: SITES.keyThread, call: NEW_KEY, kinds: BOTH, survives: true },
};

const crashes = new PlantedCrashes(Object.values(SITES));
const cluster = await startCluster({ nodes: 3, envOf: crashes.envOf });
after(async () => {
  await cluster[Symbol.asyncDispose]();
  crashes[Symbol.dispose]();
});
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

const root = cluster.root(cluster.node(0));
for (const type of ["kv", "transit", "pki"]) await writeUntilTaken(root, `/v1/sys/mounts/${type}`, { type });
await writeUntilTaken(root, "/v1/sys/auth/userpass", { type: "userpass" });
const { accessor } = (await root.get("/v1/sys/auth/userpass")).expect(200).data;

/** Restarts the nodes that the previous row has ended. */
async function wholeCluster(): Promise<{ leader: ClusterNode; standby: ClusterNode }> {
  crashes.disarm();
  await Promise.all(cluster.nodes.map((node) => node.isRunning || node.start()));
  await cluster.whole();
  const [standby] = await cluster.followers();
  assert.ok(standby);
  await writeUntilTaken(cluster.root(standby), "/v1/kv/healthy", { a: "1" });
  return { leader: await cluster.leader(), standby };
}

/** @returns the status, or undefined if the node gave no response */
async function send(node: ClusterNode, { call, hasLimitedToken }: Row): Promise<number | undefined> {
  const made = hasLimitedToken && (await cluster.root(node).put("/v1/auth/token/create", { num_uses: 5 }));
  using client = node.as(made ? made.json.auth.client_token : cluster.rootToken);
  const response = await client
    .send({ ...call, path: call.path.replace("ACCESSOR", accessor) })
    .catch(() => {});
  return response?.status;
}

/** The bug stays armed meanwhile. */
async function assertMajorityServes(ended: ClusterNode | undefined): Promise<void> {
  await until("the node has exited", () => !ended?.isRunning);
  for (const node of cluster.nodes.filter((one) => one !== ended))
    await writeUntilTaken(cluster.root(node), "/v1/kv/healthy", { a: "2" });
}

for (const [name, row] of Object.entries(REQUESTS))
  for (const kind of row.kinds ?? ["throw"])
    test(`a crash (${kind}) in ${name} ends at most one node`, async () => {
      const nodes = await wholeCluster();
      const [asked, met] = [nodes[row.to ?? "standby"], nodes[row.meets ?? "leader"]];
      crashes.arm(row.site, kind);
      const status = await send(asked, row);
      assert.deepEqual([...new Set(crashes.crashed)], [met.name]);
      await assertMajorityServes(row.survives ? undefined : met);
      assert.deepEqual([...new Set(crashes.crashed)], [met.name]);
      // Vault's clients would retry after a 500 or 503, and so end the next leader.
      // A planted throw follows the key thread's result, and either may arrive first.
      if (row.survives) assert.ok(status === 500 || (kind === "throw" && status === 200), String(status));
      else if (asked !== met && row.site !== SITES.main) assert.equal(status, 409);
    });

test("a standby counts the requests that it does not resend", async () => {
  const { leader, standby } = await wholeCluster();
  const counted = async (): Promise<number> => {
    const { text } = await cluster.root(standby).get("/v1/sys/metrics?format=prometheus");
    return Number(/^coffer_forward_not_resent_total\{.*reason="crash".*\} (\d+)/m.exec(text)?.[1] ?? 0);
  };
  const before = await counted();
  crashes.arm(SITES.handler, "throw");
  await cluster.root(standby).send(WRITE);
  await assertMajorityServes(leader);
  assert.equal(await counted(), before + 1);
});

// While its heap fills, the thread sends no heartbeats. If an election comes first, the request is resent.
test("a consensus thread that runs out of memory is reported, and ends two nodes at most", async () => {
  const { leader, standby } = await wholeCluster();
  const notice = new RegExp(`exiting because of an internal error.*member=${leader.name}`, "g");
  const notices = (): number => cluster.output.match(notice)?.length ?? 0;
  const before = notices();
  crashes.arm(SITES.consensus, "out-of-memory");
  await send(standby, { site: SITES.consensus, call: LARGE_WRITE });
  const hasExited = (name: string) => cluster.nodes.some((node) => node.name === name && !node.isRunning);
  await until("the nodes have exited", () => crashes.crashed.every(hasExited));
  assert.ok(new Set(crashes.crashed).size <= 2);
  await until("the notice", () => notices() > before);
});

test("a request that gets its leader killed is resent once", async () => {
  const { standby } = await wholeCluster();
  crashes.arm(SITES.handler, "kill");
  await send(standby, { site: SITES.handler, call: WRITE });
  assert.equal(crashes.crashed.length, 2);
});
