// The versions of a plugin share a path, but the web UI treats each as a separate registration.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startBrowser, withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const PATH = "sys/plugins/catalog/secret/ledger";

test("a form asks before it replaces a plugin version", { skip: withoutBrowser }, async () => {
  using directory = new PluginDirectory();
  await using server = await UnsealedServer.start({ tls: false, config: `ui = true\n${directory.config}` });
  await using browser = await startBrowser();
  const { root } = server;
  const page = await browser.newPage();
  const { agree, fill, logIn, press, shown } = handsOn(() => page);
  const { command, sha256 } = directory.registration();
  const registered = async () => (await root.get(`/v1/${PATH}?version=v1.0.0`)).expect(200).data;
  (await root.put(`/v1/${PATH}`, { command, sha256, version: "v1.0.0", args: ["-a"] })).expect(204);
  await page.goto(`${server.process.address}/ui/cluster/${PATH}`);
  await logIn(page, server.rootToken);
  await shown("Registered versions: v1.0.0.");
  assert.equal(await page.getByText("does not exist").count(), 0);

  await fill(page, { command, Sha256: sha256, version: "1.0" });
  await press("Save");
  await shown("is already registered");
  await agree("Cancel");
  assert.deepEqual((await registered()).args, ["-a"]);

  await fill(page, { version: "v2.0.0" });
  await press("Save");
  await shown("Registered versions: v1.0.0, v2.0.0.");
  await shown("Done.");

  // The form of the unversioned registration can name a version too.
  (await root.put(`/v1/${PATH}`, { command, sha256 })).expect(204);
  await page.reload();
  await logIn(page, server.rootToken);
  await press("Change");
  await fill(page, { version: "v1.0.0" });
  await press("Save");
  await agree("Replace");
  await shown("Saved.");
  assert.deepEqual((await registered()).args, []);
});

test("editing a list keeps its repeated items", { skip: withoutBrowser }, async () => {
  using directory = new PluginDirectory();
  await using server = await UnsealedServer.start({ tls: false, config: `ui = true\n${directory.config}` });
  await using browser = await startBrowser();
  const { root } = server;
  const page = await browser.newPage();
  const { fill, logIn, press, shown } = handsOn(() => page);
  const { command, sha256 } = directory.registration();
  const args = ["-read", "30", "-write", "30", "-idle", "30"];
  (await root.put(`/v1/${PATH}`, { command, sha256, args })).expect(204);
  await page.goto(`${server.process.address}/ui/cluster/${PATH}`);
  await logIn(page, server.rootToken);
  await press("Change");
  await page.getByRole("button", { name: "Remove 30" }).last().click();
  for (const item of ["60", "-dial", "30"]) {
    await fill(page, { args: item });
    await page.keyboard.press("Enter");
  }
  await press("Save");
  await shown("Saved.");
  assert.deepEqual((await root.get(`/v1/${PATH}`)).data.args, [...args.slice(0, -1), "60", "-dial", "30"]);
});
