// The web UI and the CLI need only the address of a load balancer, even if it leads to a standby.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { startBrowser, withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startBehindHaproxy } from "#test/cluster/behind-haproxy.ts";
import { runCommand } from "#test/run-command.ts";
import { until } from "#test/until.ts";
import { foreignTool } from "../../../compatibility/foreign-tool.ts";

const WAIT_MS = 60_000;
const skip = withoutBrowser || foreignTool("haproxy", ["-v"]).skip;
const site = skip ? undefined : await startBehindHaproxy();
const browser = skip ? undefined : await startBrowser();
after(async () => {
  await browser?.close();
  await site?.[Symbol.asyncDispose]();
});
// Chromium takes a private CA only from the system's store. The CLI verifies the certificate.
const opened = await browser?.newPage({ ignoreHTTPSErrors: true });
opened?.setDefaultTimeout(WAIT_MS);

const page = () => opened ?? assert.fail("no browser");
const parts = () => site ?? assert.fail("no cluster");
const { agree, fill, logIn, panel, press, shown } = handsOn(page);
const archive = () => join(parts().cluster.folder, "backup.snap");

async function run(command: string): Promise<string> {
  const { address, caFile, cluster } = parts();
  const environment = { VAULT_ADDR: address, VAULT_CACERT: caFile, VAULT_TOKEN: cluster.rootToken };
  const { code, stdout, stderr } = await runCommand(command, { environment });
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

const storedPin = () => run("kv get -field=pin secret/db");

async function visit(screen: string): Promise<void> {
  await page().goto(`${parts().address}/ui/${screen}`);
  await logIn(page(), parts().cluster.rootToken);
}

before(async () => {
  if (skip) return;
  const { address, cluster } = parts();
  await page().route(
    ({ origin }) => origin !== address,
    (route) => route.abort(),
  );
  await run("secrets enable -path=secret kv-v2");
  await run("kv put secret/db pin=saved");
  // Larger than what a standby sends ahead.
  const root = cluster.root(await cluster.leader());
  for (const name of ["a", "b", "c", "d"]) {
    const data = { filler: randomBytes(500_000).toString("base64") };
    (await root.put(`/v1/secret/data/${name}`, { data })).expect(200);
  }
  await run(`operator raft snapshot save ${archive()}`);
});

test("a snapshot is loaded for recovery through a standby", { skip }, async () => {
  await visit("cluster/recover/");
  const loaded = page().waitForResponse(
    (one) => one.url().endsWith("snapshot-load") && one.request().method() === "POST",
  );
  await page().locator("input[type=file]").setInputFiles(archive());
  assert.equal((await loaded).status(), 200);
  await page().locator("input[type=file]").waitFor({ state: "detached" });
});

test("a snapshot is restored through a standby", { skip }, async () => {
  await run("kv put secret/db pin=changed");
  await visit("cluster/");
  await panel("Snapshots").locator("input[type=file]").setInputFiles(archive());
  await agree("Restore");
  await panel("Snapshots").locator(".notice.good").waitFor();
  assert.equal(await storedPin(), "saved");
});

test("an interrupted upload names the leader's address", { skip }, async () => {
  await page().route("**/v1/sys/storage/raft/snapshot", (route) => route.abort(), { times: 1 });
  await panel("Snapshots").locator("input[type=file]").setInputFiles(archive());
  await agree("Restore");
  await shown(/upload the file at the leader, https:.+:\d+/);
});

test("the CLI restores through a standby", { skip }, async () => {
  await run("kv put secret/db pin=changed");
  await run(`operator raft snapshot restore ${archive()}`);
  assert.equal(await storedPin(), "saved");
});

test("a save during a leader change is stored once", { skip }, async () => {
  await visit("secrets/secret/db");
  await press("Edit");
  await fill(page(), { Value: "mine" });
  await (await parts().cluster.leader()).end("SIGKILL");
  await press("Save");
  await shown("Version 2,");
  const { data } = JSON.parse(await run("kv get -format=json secret/db"));
  assert.deepEqual([data.data, data.metadata.version], [{ pin: "mine" }, 2]);
});

test("Unseal names a command for a node that the browser cannot reach", { skip }, async () => {
  const { cluster } = parts();
  const sealed = cluster.nodes.find(({ isRunning }) => !isRunning) ?? assert.fail("no node was stopped");
  await sealed.start();
  await visit("cluster/");
  await press(`Unseal: ${sealed.name}`);
  const command = await panel("Sealed nodes").locator("code").innerText();
  for (const key of cluster.keys.slice(0, 2)) await run(`${command.replace(/^vault /, "")} ${key}`);
  await until("it is unsealed", async () => !(await sealed.client.get("/v1/sys/seal-status")).json.sealed);
  await panel("Sealed nodes").waitFor({ state: "detached" });
});

test("the state is unknown when no node responds", { skip }, async () => {
  await visit("cluster/");
  await page().locator("[data-node] .leader").waitFor();
  await Promise.all(parts().cluster.nodes.map((node) => node.end("SIGKILL")));
  await page().locator("[data-node] .leader").waitFor({ state: "detached" });
  await shown(/The state of the nodes is unknown. Last response: .*\d:\d\d:\d\d/);
  assert.equal(
    await page()
      .getByText(/may fail|If one more fails/)
      .count(),
    0,
  );
});

test("the unseal form tells key holders what became of their key", { skip }, async () => {
  const { cluster } = parts();
  const node = cluster.node(0);
  await node.start();
  await using tab = (await browser?.newPage()) ?? assert.fail("no browser");
  tab.setDefaultTimeout(WAIT_MS);
  await tab.goto(`${node.address}/ui/`);
  const enter = async (key: string, outcome: string): Promise<void> => {
    await fill(tab, { "Unseal key": key });
    await press("Enter the key", tab);
    await shown(outcome, tab);
  };
  const [first = "", second = ""] = cluster.keys;
  await enter(first, "1 of 2 keys entered");
  await enter(first, "This key was already entered.");
  await enter(
    (second.startsWith("A") ? "B" : "A") + second.slice(1),
    "all key holders must enter theirs again",
  );
  await node.end("SIGKILL");
  await tab.getByText("keys entered").waitFor({ state: "detached" });
  await enter(first, "The server does not respond.");
});
