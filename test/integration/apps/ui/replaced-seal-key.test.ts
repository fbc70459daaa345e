import { test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";

test("the cluster page warns of a replaced seal key", { skip: withoutBrowser }, async () => {
  await using server = await startServerWithPage();
  const page = server.page();
  const json = { data: { seals: [{ name: "transit" }] } };
  await page.route("**/sys/seal-replaced-keys", (route) => route.fulfill({ json }));
  await page.goto(server.at("cluster/"));
  await handsOn(server.page).logIn(page, "root");
  await page.getByText("vault delete sys/seal-replaced-keys").waitFor();
});
