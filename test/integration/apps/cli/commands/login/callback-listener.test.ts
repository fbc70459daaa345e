import assert from "node:assert/strict";
import { get } from "node:http";
import { test } from "node:test";
import { CallbackListener } from "#apps/cli/commands/login/callback-listener.ts";
import { freePort } from "#test/server/free-port.ts";

test("a request whose path is no address does not end the wait for the browser", async () => {
  const port = await freePort();
  const listener = await CallbackListener.open({ listenAddress: "localhost", port });
  try {
    const status = await new Promise((resolve) => {
      get({ host: "127.0.0.1", port, path: "//" }, (response) => resolve(response.resume().statusCode));
    });
    assert.equal(status, 400);
    const page = fetch(`http://127.0.0.1:${port}/oidc/callback?state=s&code=c`);
    assert.equal(await listener.respond(async ({ code }) => code), "c");
    assert.match(await (await page).text(), /logged in/);
  } finally {
    listener.close();
  }
});
