import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Agent } from "#apps/agent/agent.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { FakeSecrets } from "#test/fakes/fake-vault-of-secrets.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

test("a template waits for a sink that a reload adds again", async (t) => {
  await using vault = await FakeVault.start(new FakeSecrets().handle);
  const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "password"), "correct-horse");
  const [sink, output] = [join(folder, "sink"), join(folder, "output")];
  const settings = agentSettings(
    folder,
    `vault { address = "${vault.address}" }
     auto_auth {
       method "userpass" { config { username = "app" password_file_path = "${folder}/password" } }
       sink "file" { config { path = "${sink}" } }
     }
     template { destination = "${output}" contents = "{{ file \\"${sink}\\" }}" }`,
  );
  assert.ok(settings.autoAuth);
  const log = recordingLogger();
  const agent = new Agent(settings, log);
  const exited = agent.run();
  const rendered = () => until("the output", () => existsSync(output) || undefined);
  try {
    await rendered();
    await agent.reload({ ...settings, templates: [], autoAuth: { ...settings.autoAuth, sinks: [] } });
    for (const path of [sink, output]) rmSync(path);
    await agent.reload(settings);
    await rendered();
    assert.equal(readFileSync(output, "utf8"), "token-1");
    assert.ok(!log.lines.some(({ message }) => message.includes("ENOENT")));
  } finally {
    await agent.stop("SIGTERM");
    await exited;
  }
});

test("a template keeps its lease while it waits for a sink that a reload has changed", async (t) => {
  const secrets = new FakeSecrets();
  await using vault = await FakeVault.start(secrets.handle);
  const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "password"), "correct-horse");
  const [sink, output] = [join(folder, "sink"), join(folder, "output")];
  const contents = `{{ file "${sink}" }} {{ (secret "db/creds/app").Data.username }}`;
  const withMode = (mode: string) =>
    agentSettings(
      folder,
      `vault { address = "${vault.address}" }
       auto_auth {
         method "userpass" { config { username = "app" password_file_path = "${folder}/password" } }
         sink "file" { config { path = "${sink}" mode = ${mode} } }
       }
       template { destination = "${output}" contents = ${JSON.stringify(contents)} }`,
    );
  const agent = new Agent(withMode("0640"), recordingLogger());
  const exited = agent.run();
  const rendered = () => until("the output", () => existsSync(output) || undefined);
  try {
    await rendered();
    rmSync(output);
    await agent.reload(withMode("0600"));
    await rendered();
    assert.equal(readFileSync(output, "utf8"), "token-1 account-1");
  } finally {
    await agent.stop("SIGTERM");
    await exited;
  }
});
