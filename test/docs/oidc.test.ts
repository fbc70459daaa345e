// The example of docs/auth/oidc.md, as it stands there, with a real server, the real command line and a provider on loopback.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { logInByBrowser } from "#test/oidc/test-browser.ts";
import { CLIENT, TestProvider } from "#test/oidc/test-provider.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const TIMEOUT_MS = 60_000;

test("a user logs in by the page's example", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-page-"));
  const port = await freePort();
  await using provider = await TestProvider.start({
    redirectUris: [`http://localhost:${port}/oidc/callback`],
  });
  await using server = await UnsealedServer.start({ tls: false });
  try {
    const [, shown = ""] = /```sh\n(.*?)```/s.exec(readFileSync("docs/auth/oidc.md", "utf8")) ?? [];
    // Another program may listen at the usual port, and no browser is to open.
    const script = shown
      .replace("https://accounts.google.com", provider.url)
      .replace('"hd": "example.com"', '"sub": "ann"')
      .replace("oidc_client_id=…", `oidc_client_id=${CLIENT.oidc_client_id}`)
      .replace("login -method=oidc", `login -method=oidc port=${port} skip_browser=true`);
    assert.ok(!/google|…/.test(script), "the page's example has changed");
    writeFileSync(join(folder, "secret"), CLIENT.oidc_client_secret);
    const command = new PrintingProcess("sh", ["-ec", script], {
      cwd: folder,
      env: {
        PATH: `${resolve("bin")}:${process.env.PATH}`,
        HOME: folder,
        VAULT_ADDR: server.process.address,
        VAULT_TOKEN: server.rootToken,
      },
    });
    const address = await until(
      "the command prints an address",
      () => /^ {4}(http\S+)$/m.exec(command.output)?.[1],
      TIMEOUT_MS,
    );
    const { url } = await logInByBrowser(address, "ann");
    assert.match(await (await fetch(url)).text(), /You are logged in/);
    await until("the command ends", () => command.hasEnded || undefined, TIMEOUT_MS);
    assert.match(command.output, /token_policies +\["default" "staff"\]/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("the page's commands map a provider's group to a policy", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  (await server.root.put("/v1/sys/auth/oidc", { type: "oidc" })).expect(200, 204);
  const [, script = ""] =
    /## Map groups.*?```sh\n(.*?)```/s.exec(readFileSync("docs/auth/oidc.md", "utf8")) ?? [];
  const env = {
    PATH: `${resolve("bin")}:${process.env.PATH}`,
    VAULT_ADDR: server.process.address,
    VAULT_TOKEN: server.rootToken,
  };
  await promisify(execFile)("sh", ["-ec", script], { env });
  const { data } = (await server.root.get("/v1/identity/group/name/admins")).expect(200);
  assert.deepEqual([data.alias.name, data.policies], ["vault-admins", ["admin"]]);
});
