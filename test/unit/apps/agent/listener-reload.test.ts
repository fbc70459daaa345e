// Listeners while a reload that changes the login waits for a template command.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Agent } from "#apps/agent/agent.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

/** An agent with the token "admin" and the listener "private", whose template command is running. */
async function busyAgent(t: TestContext) {
  const vault = await FakeVault.start(({ headers }) => ({
    json: { data: { ttl: 0, sender: headers["x-vault-token"] ?? "none" } },
  }));
  const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
  for (const token of ["admin", "reader"]) writeFileSync(join(folder, token), token);
  const command = `touch ${folder}/running; until [ -e ${folder}/finish ]; do sleep 0.02; done`;
  const settings = (token: string, socket: string) =>
    agentSettings(
      folder,
      `vault { address = "${vault.address}" }
       auto_auth { method "token_file" { config { token_file_path = "${folder}/${token}" } } }
       api_proxy { use_auto_auth_token = true }
       listener "unix" { address = "${folder}/${socket}" }
       template { destination = "${folder}/output" contents = "x" command = "${command}" }`,
    );
  const agent = new Agent(settings("admin", "private"), recordingLogger());
  const exited = agent.run();
  const finishCommand = (): void => writeFileSync(join(folder, "finish"), "");
  t.after(async () => {
    finishCommand();
    await agent.stop("SIGTERM");
    await exited;
    await vault[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });
  const tokenAt = async (socket: string): Promise<unknown> => {
    await until("the listener", () => existsSync(join(folder, socket)) || undefined);
    const client = new VaultClient({ address: `unix://${folder}/${socket}` });
    try {
      return (await client.read("secret/app"))?.data?.sender;
    } finally {
      client.close();
    }
  };
  await until("the command", () => existsSync(join(folder, "running")) || undefined);
  await until("the login", async () => (await tokenAt("private")) === "admin" || undefined);
  const reload = (token: string, socket: string) => agent.reload(settings(token, socket));
  return { reload, finishCommand, tokenAt };
}

test("a new listener never uses the token of the replaced login", async (t) => {
  const { reload, finishCommand, tokenAt } = await busyAgent(t);
  const reloaded = reload("reader", "public");
  const during = await tokenAt("public");
  finishCommand();
  await reloaded;
  assert.equal(during, "none");
  await until("the new token", async () => (await tokenAt("public")) === "reader" || undefined);
});

for (const [name, token, socket] of [
  ["an unchanged listener keeps the token until the reload completes", "reader", "private"],
  ["a new listener uses the token of an unchanged login", "admin", "public"],
] as const) {
  test(name, async (t) => {
    const { reload, finishCommand, tokenAt } = await busyAgent(t);
    const reloaded = reload(token, socket);
    const during = await tokenAt(socket);
    finishCommand();
    await reloaded;
    assert.equal(during, "admin");
  });
}

test("the previous listener keeps its token if a new one cannot be opened", async (t) => {
  const { reload, tokenAt } = await busyAgent(t);
  await assert.rejects(reload("reader", "missing/public"));
  assert.equal(await tokenAt("private"), "admin");
});
