import assert from "node:assert/strict";
import { test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";

const START_TIME = "2027-01-01T00:00:00Z";

test("the cluster page and the home page show the live conditions", { skip: withoutBrowser }, async () => {
  await using server = await startServerWithPage();
  const page = server.page();
  const noAudit = page.locator(".condition", { hasText: "No audit device is enabled." });
  await page.goto(server.at("cluster/"));
  await handsOn(server.page).logIn(page, "root");
  await noAudit.locator("code", { hasText: "vault audit enable" }).waitFor();
  await page.getByRole("link", { name: "Home" }).first().click();
  await page.getByRole("heading", { name: "Home" }).waitFor();
  await noAudit.waitFor();

  // The open page follows the list, and shows one entry for several nodes.
  const sealed = {
    name: "sealed",
    title: "Node sealed",
    severity: "fail",
    cause: "Sealed.",
    remedy: "Unseal.",
  };
  const conditions = ["b", "a"].map((node) => ({ ...sealed, node, start_time: START_TIME }));
  const data = { verdict: { can_read: true, can_write: false }, conditions };
  await page.route("**/sys/conditions", (route) => route.fulfill({ json: { data } }));
  await page.getByText("The cluster can read, but not write.").waitFor();
  await page.locator(".condition", { hasText: "Node sealed · a, b" }).getByRole("link").waitFor();

  // The last leader's row does not outlast the cluster's ability to write.
  await page.getByRole("link", { name: "Cluster" }).first().click();
  const node = String(await page.locator("tr[data-node]").getAttribute("data-node"));
  conditions.push({ ...sealed, name: "no-leader", title: "No leader", node, start_time: START_TIME });
  const tags = page.locator("tr[data-node] .tag");
  await tags.getByText("No leader").waitFor();
  assert.equal(await tags.getByText("leader", { exact: true }).count(), 0);
  await page.route("**/autopilot/state", (route) => route.fulfill({ status: 500, json: { errors: ["x"] } }));
  await page.locator("tr[data-node]").waitFor({ state: "detached" });
  await page.getByRole("link", { name: "Home" }).first().click();

  // Without the cluster's list, the findings of the last check stand in for it.
  const finding = { status: "warn", concerns: "node9", message: "its disk is small", condition: "disk-low" };
  await page.route("**/sys/verification", (route) =>
    route.fulfill({ json: { data: { findings: [finding] } } }),
  );
  await page.route("**/sys/conditions", (route) =>
    route.fulfill({ status: 500, json: { errors: ["failed"] } }),
  );
  await page.reload();
  await handsOn(server.page).logIn(page, "root");
  await page.getByText(finding.message).waitFor();
});
