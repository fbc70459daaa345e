// An operator sets up three nodes in the web UI, and handles their first failure.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import type { Locator, Page } from "playwright-core";
import { axeFindings } from "#test/browser/axe.ts";
import { startBrowser, withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { retryJoin, startNodes } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
/** Named by the configuration, and no member of the cluster. */
const stranger = createServer(({ headers, method }, response) => {
  if (headers["x-vault-token"] !== undefined) tokensOfStranger++;
  const allowed = { "Access-Control-Allow-Origin": "*", "Access-Control-Allow-Headers": "x-vault-token" };
  response.writeHead(method === "OPTIONS" ? 200 : 404, allowed).end("{}");
});
let tokensOfStranger = 0;
await new Promise<void>((resolve) => stranger.listen(0, "127.0.0.1", resolve));
const nodes = skip
  ? undefined
  : await startNodes({
      nodes: 3,
      seal: "shamir",
      config: "ui = true",
      storageOf: () => retryJoin((stranger.address() as AddressInfo).port),
    });
const browser = skip ? undefined : await startBrowser();
const opened = await browser?.newPage();
opened?.setDefaultTimeout(60_000);
after(async () => {
  await browser?.close();
  await nodes?.[Symbol.asyncDispose]();
  stranger.closeAllConnections();
  stranger.close();
});

function parts(): { page: Page; cluster: NonNullable<typeof nodes> } {
  assert.ok(opened && nodes);
  return { page: opened, cluster: nodes };
}

test("a new cluster is begun, all its nodes are unsealed, and it holds its first secret", {
  skip,
}, async () => {
  const { page, cluster } = parts();
  await page.goto(`${cluster.node(0).address}/ui/`);
  await page.getByLabel("Key shares").fill("3");
  assert.deepEqual(await axeFindings(page), []);
  await page.getByLabel("Key threshold").fill("2");
  await page.getByRole("button", { name: "Initialize the cluster" }).click();
  await page.getByRole("heading", { name: "The keys of your cluster" }).waitFor();
  assert.deepEqual(await axeFindings(page), []);
  const first = (): Promise<string> => page.locator(".masked .value").first().innerText();
  await page.getByRole("button", { name: "Show Unseal key 1" }).click();
  const firstKey = await first();
  const question = page.waitForEvent("dialog");
  await page.evaluate("setTimeout(() => location.reload())");
  assert.equal((await question).type(), "beforeunload");
  await (await question).dismiss();
  assert.equal(await first(), firstKey);
  assert.equal(await page.evaluate("sessionStorage.length + localStorage.length"), 0);
  const loading = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download as a file" }).click();
  const file = await (await loading).createReadStream();
  const keys = JSON.parse(Buffer.concat(await file.toArray()).toString());
  assert.equal(keys.keys_base64.length, 3);
  cluster.rootToken = keys.root_token;
  cluster.keys = keys.keys_base64;
  await page.getByLabel("I have stored the keys").check();
  await page.getByRole("button", { name: "Unseal the nodes" }).click();
  await until(
    "all nodes are open",
    async () => ((await page.locator(".tag.good").count()) === 3 ? true : undefined),
    60_000,
  );
  // The stranger never opens, and nobody need wait for it.
  await page.getByRole("button", { name: "Continue now" }).click();
  await page.getByRole("button", { name: "Enable an engine" }).click();
  await page.getByRole("button", { name: "Enable", exact: true }).click();
  await page.getByRole("button", { name: "New secret" }).click();
  await page.getByLabel("Path").fill("app/db");
  await page.getByLabel("Name").fill("password");
  await page.getByLabel("Value", { exact: true }).fill("first");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("button", { name: "Show password" }).waitFor();
  await cluster.whole();
});

const LOAD = 40;
const STEP_MS = 2000;
const METRICS = "**/v1/sys/metrics?*";

interface Counters {
  readonly requests: number;
  readonly forwarded: number;
}

/** The counters of each node that `sys/metrics` has sent to the page, recorded before the page sees them. */
async function readingsOf(page: Page): Promise<(node: ClusterNode) => Counters[]> {
  const readings: Record<string, Counters | undefined>[] = [];
  await page.route(METRICS, async (route) => {
    const response = await route.fetch();
    if (response.status() === 200) readings.push((await response.json()).data.nodes);
    await route.fulfill({ response });
  });
  return ({ name }) => readings.flatMap((nodes) => nodes[name] ?? []).filter((one) => "requests" in one);
}

/** All that the arrow keys find in a chart, such as "12:00:01: node1 20, node2 –". */
async function momentsOf(chart: Locator): Promise<string[]> {
  const moments: string[] = [];
  const last = Number(await chart.getAttribute("aria-valuemax"));
  await chart.press("Home");
  for (let at = 0; at <= last; at++) {
    moments.push((await chart.getAttribute("aria-valuetext")) ?? "");
    await chart.press("ArrowRight");
  }
  return moments;
}

test("after a load, table and charts show the figures of sys/metrics", { skip }, async () => {
  const { cluster } = parts();
  const page = (await browser?.newPage()) ?? assert.fail("no browser");
  page.setDefaultTimeout(60_000);
  // On a busy machine the page would give up answers that the test has read.
  await page.addInitScript("AbortSignal.timeout = () => new AbortController().signal");
  const readings = await readingsOf(page);
  /** The page may take a response later than the test. */
  const showsReading = (node: ClusterNode, forwarded: number): Promise<true> =>
    until(
      `${node.name} shows its metrics, with ${forwarded} forwarded requests or more`,
      async () => {
        const cells = await page.locator(`[data-node="${node.name}"] td.amount`).allInnerTexts();
        const shown = cells.slice(0, 2).map((text) => Number(text.split("\n")[0]?.replace(",", "")));
        const { requests, forwarded: told = 0 } = readings(node).at(-1) ?? {};
        return (told >= forwarded && isDeepStrictEqual(shown, [requests, told])) || undefined;
      },
      60_000,
    );
  // The page's clock moves once, by a known time, so that its rates can be told exactly.
  const startMs = Date.now();
  await page.clock.setFixedTime(startMs);
  await page.goto(`${cluster.node(0).address}/ui/`);
  await handsOn(() => page).logIn(page, cluster.rootToken);
  await page.getByRole("link", { name: "Cluster", exact: true }).click();
  for (const node of cluster.nodes) await showsReading(node, 0);
  const before = new Map(cluster.nodes.map((node) => [node, readings(node).at(-1)]));
  const leader = await cluster.leader();
  for (const node of cluster.nodes) {
    for (let sent = 0; sent < LOAD; sent++)
      (await cluster.root(node).put("/v1/secret/data/app/load", { data: { sent } })).expect(200);
  }
  // The charts go on from the last response when a node does not give one.
  await page.route(METRICS, (route) => route.abort(), { times: 1 });
  await page.clock.setFixedTime(startMs + STEP_MS);
  for (const node of cluster.nodes) {
    // A page that has left a slow node sends its own questions to another one, which forwards them, too.
    const forwarded = (before.get(node)?.forwarded ?? 0) + (node === leader ? 0 : LOAD);
    await showsReading(node, forwarded);
  }
  const chart = page.getByRole("slider", { name: "Requests per second" });
  for (const node of cluster.nodes) {
    // The counters may have been read before the clock moved.
    const rate = await until(`a rate of ${node.name}`, async () => {
      const texts = await momentsOf(chart);
      const shown = texts.flatMap((text) => new RegExp(`${node.name} ([\\d.]+)`).exec(text)?.[1] ?? []);
      // A slow machine has several readings at the time that stands still.
      assert.ok(new Set(shown).size <= 1, texts.join("\n"));
      return shown[0];
    });
    const steps = readings(node).map(({ requests }, at, all) => requests - (all[at - 1]?.requests ?? 0));
    const rates = steps.slice(1).map((count) => (count * 1000) / STEP_MS);
    assert.ok(rates.includes(Number(rate)), `${node.name}: ${rate} of ${rates}`);
  }
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.close();
});

test("a node whose address is unknown does not show another node's figures", { skip }, async () => {
  const { cluster } = parts();
  await using page = (await browser?.newPage()) ?? assert.fail("no browser");
  await page.route("**/autopilot/state", async (route) => {
    const response = await route.fetch();
    const json = await response.json();
    json.data.servers.lost = { id: "lost", connected: false, api_address: "", last_contact: "20s" };
    await route.fulfill({ response, json });
  });
  await page.goto(`${cluster.node(0).address}/ui/cluster/`);
  await handsOn(() => page).logIn(page, cluster.rootToken);
  const storedOf = (name: string) => page.locator(`[data-node="${name}"] [data-label="Stored"]`);
  await storedOf(cluster.node(0).name).getByText("free").waitFor();
  assert.equal((await storedOf("lost").innerText()).trim(), "–");
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

test("the unseal form still lists the members that a sealed node cannot report", { skip }, async () => {
  const { cluster } = parts();
  await using page = (await browser?.newPage()) ?? assert.fail("no browser");
  const loaded = page.waitForResponse("**/ui/nodes.json");
  await page.goto(`${cluster.node(0).address}/ui/`);
  await loaded;
  await page.route("**/ui/nodes.json", (route) => route.fulfill({ json: { nodes: [] } }));
  const json = { initialized: true, sealed: true, t: 2, n: 3 };
  await page.route("**/v1/sys/seal-status", (route) => route.fulfill({ json }));
  const listed = page.getByRole("list", { name: "Nodes" }).getByRole("listitem");
  await listed.first().waitFor();
  assert.equal(await listed.count(), cluster.nodes.length);
});

test("a seal is not retried at another node", { skip }, async () => {
  const { cluster } = parts();
  await using page = (await browser?.newPage()) ?? assert.fail("no browser");
  const { logIn, choose, agree } = handsOn(() => page);
  const asked: string[] = [];
  await page.route("**/v1/sys/seal", (route) => {
    asked.push(route.request().url());
    return route.fulfill({ status: 503, json: { errors: ["Vault is sealed"] } });
  });
  await page.goto(`${cluster.node(0).address}/ui/cluster/`);
  await logIn(page, cluster.rootToken);
  await page.locator("[data-node]").first().waitFor();
  await choose("Seal this node");
  await agree("Seal this node");
  await page.getByRole("main").getByRole("alert").first().waitFor();
  assert.equal(asked.length, 1);
});

test("the seal question predicts no outage if the nodes are unknown", { skip }, async () => {
  const { cluster } = parts();
  await using page = (await browser?.newPage()) ?? assert.fail("no browser");
  const { logIn, choose } = handsOn(() => page);
  await page.route("**/autopilot/state", (route) => route.fulfill({ status: 403, json: { errors: [] } }));
  await page.goto(`${cluster.node(0).address}/ui/cluster/`);
  await logIn(page, cluster.rootToken);
  await choose("Seal this node");
  assert.doesNotMatch(await page.getByRole("dialog").getByText("Seal http").innerText(), /whole cluster/);
});

test("the page stays with a load balancer that was slow once", { skip }, async () => {
  const { cluster } = parts();
  await using page = (await browser?.newPage()) ?? assert.fail("no browser");
  const { address } = cluster.node(0);
  await page.route("**/ui/nodes.json", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: { ...(await response.json()), self: "https://behind.test" } });
  });
  await page.route(
    (url) => url.origin !== address,
    (route) => route.abort(),
  );
  await page.goto(`${address}/ui/cluster/`);
  await handsOn(() => page).logIn(page, cluster.rootToken);
  await page.locator('[data-node] [data-label="Stored"]').getByText("free").nth(2).waitFor();
  const origins = new Set<string>();
  page.on("request", (request) => {
    if (request.url().includes("autopilot/state")) origins.add(new URL(request.url()).origin);
  });
  await page.route("**/autopilot/state", () => {}, { times: 1 });
  await page.waitForEvent("requestfailed", (request) => request.url().includes("autopilot/state"));
  await page.waitForResponse("**/autopilot/state");
  assert.deepEqual([...origins], [address]);
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

test("without a leader, the page shows no outdated roles", { skip }, async () => {
  const { cluster } = parts();
  await using page = (await browser?.newPage()) ?? assert.fail("no browser");
  await page.goto(`${cluster.node(0).address}/ui/cluster/`);
  await handsOn(() => page).logIn(page, cluster.rootToken);
  await page.locator("[data-node] .leader").waitFor();
  const json = { errors: ["local node not active but active cluster node not found"] };
  const headers = { "Access-Control-Allow-Origin": "*" };
  await page.route("**/autopilot/state", (route) => route.fulfill({ status: 503, json, headers }));
  await page.getByText("The cluster has no leader").waitFor();
  assert.equal(await page.locator("[data-node]").count(), 0);
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

test("nodes are killed, the one behind the page at last, while it leads: the page shows it, and goes on without a reload", {
  skip,
}, async () => {
  const { page, cluster } = parts();
  // On a busy machine another node than the first may lead by now.
  const first = await cluster.leader();
  const [other, follower] = await cluster.followers();
  assert.ok(other && follower);
  await page.goto(`${first.address}/ui/`);
  await handsOn(() => page).logIn(page, cluster.rootToken);
  await page.getByRole("link", { name: "Cluster", exact: true }).click();
  const row = ({ name }: ClusterNode) => page.locator(`[data-node="${name}"]`);
  await row(first).getByText("leader").waitFor();
  await follower.end("SIGKILL");
  await row(follower).getByText("no response for").waitFor();
  await page.getByText("If one more fails, the cluster stops").waitFor();
  await page.locator(".notice.bad", { hasText: `Degraded: check ${follower.name}.` }).waitFor();
  await follower.start();
  const sealed = row(follower).getByText("sealed");
  await sealed.waitFor();
  await page.setViewportSize({ width: 390, height: 844 });
  // It waits until nothing covers the word.
  await sealed.click({ trial: true });
  await page.setViewportSize({ width: 1280, height: 900 });
  // As the nodes answer when a service keeps their key: nobody can enter one.
  await page.route("**/v1/sys/seal-status", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: { ...(await response.json()), recovery_seal: true } });
  });
  await page.getByText("It unseals automatically after its next start.").waitFor();
  assert.equal(await page.getByRole("button", { name: `Unseal: ${follower.name}` }).count(), 0);
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.getByRole("button", { name: `Unseal: ${follower.name}` }).click();
  for (const key of cluster.keys.slice(0, 2)) {
    await page.getByLabel("Unseal key").fill(key);
    await page.getByRole("button", { name: "Enter the key" }).click();
    await until(
      "the key is taken",
      async () =>
        (await page.getByLabel("Unseal key").count()) === 0 ||
        (await page.getByLabel("Unseal key").inputValue()) === "" ||
        undefined,
    );
  }
  await row(follower).getByText("follower").waitFor();
  await cluster.whole();
  await first.end("SIGKILL");
  await row(first).getByText("no response for").waitFor();
  await row(first).locator('[data-label="Stored"]').getByText("–").waitFor();
  for (const node of [other, follower]) await row(node).getByText("free").waitFor();
  await page.getByRole("link", { name: "Secrets", exact: true }).click();
  await page.getByRole("link", { name: "secret/" }).click();
  await page.getByRole("link", { name: "app/" }).click();
  await page.getByRole("link", { name: "db" }).click();
  await page.getByRole("button", { name: "Edit" }).click();
  await page.getByLabel("Value", { exact: true }).fill("second");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("link", { name: "Version 2", exact: true }).waitFor();
  const leader = await cluster.leader();
  const { json } = (await cluster.root(leader).get("/v1/secret/data/app/db")).expect(200);
  assert.equal(json.data.data.password, "second");
});

test("an address that only the configuration names never got a token", { skip }, () => {
  assert.equal(tokensOfStranger, 0);
});
