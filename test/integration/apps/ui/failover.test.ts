// The primary is lost, and an operator fails over in the web UI of the only remaining node.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { startBrowser, withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startNodes } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const SITES = ["geneva", "zurich"];
const cluster = skip
  ? undefined
  : await startNodes({
      nodes: 2,
      config: "ui = true",
      storageOf: (name) => `site = "${SITES[Number(name.at(-1)) - 1]}"`,
    });
const browser = skip ? undefined : await startBrowser();
const opened = await browser?.newPage();
opened?.setDefaultTimeout(60_000);
after(async () => {
  await browser?.close();
  await cluster?.[Symbol.asyncDispose]();
});

test("the page shows what is left and what may be missing, asks, and lets the site take over", {
  skip,
}, async () => {
  assert.ok(cluster && opened);
  const page = opened;
  const { fill, logIn, open, panel, press, shown } = handsOn(() => page);
  const [geneva, zurich] = [cluster.node(0), cluster.node(1)];
  const made = await geneva.client.put("/v1/sys/init", { recovery_shares: 2, recovery_threshold: 2 });
  const { root_token: token, recovery_keys_base64: keys } = made.expect(200).json;
  cluster.rootToken = token;
  await until("zurich has all data", async () => {
    const response = await cluster.root(zurich).get("/v1/sys/storage/raft/configuration");
    return (response.status === 200 && response.json.data.config.servers.length === 2) || undefined;
  });
  await page.goto(`${zurich.address}/ui/`);
  await logIn(page, token);
  await open("cluster/");
  await shown("zurich ·");
  const offer = panel("Promote");
  assert.equal(await offer.count(), 0);
  await geneva.end("SIGKILL");
  await press("Show the replication status", offer);
  await shown(/^has entry \d+ of term \d+$/, offer);
  // New logins now fail.
  await page.reload();
  await fill(offer, { "DR operation token": token });
  await press("Show the replication status", offer);
  await shown(/^has entry \d+ of term \d+$/, offer);
  await shown(/^The last contact with the primary was \d+ seconds ago/, offer);
  assert.deepEqual(await axeFindings(page), []);
  await press("Cancel", offer);
  await press("Unseal or recovery keys", offer);
  await fill(offer, { "Recovery key 1": keys[0], "Recovery key 2": keys[0] });
  await press("Show the replication status", offer);
  await offer.getByRole("alert").nth(1).waitFor();
  await fill(offer, { "Recovery key 2": keys[1] });
  await press("Show the replication status", offer);
  await fill(offer, { "Type zurich to confirm": "geneva" });
  await press("Promote", offer);
  await shown("Type zurich to confirm", offer.getByRole("alert").nth(1));
  await fill(offer, { "Type zurich to confirm": "zurich" });
  // A failed health check must not clear the form.
  const isHealthCheck = (request: { url(): string }): boolean => request.url().includes("haunhealthycode");
  await page.route(/haunhealthycode/, (route) => route.abort());
  await page.waitForEvent("requestfailed", isHealthCheck);
  await page.unroute(/haunhealthycode/);
  await page.waitForEvent("requestfinished", isHealthCheck);
  assert.equal(await offer.getByLabel("Type zurich to confirm").inputValue(), "zurich");
  await press("Promote", offer);
  await offer.waitFor({ state: "detached" });
  await logIn(page, token);
  const { json } = (await zurich.client.get("/v1/sys/health")).expect(200);
  assert.equal(json.replication_dr_mode, "primary");
});
