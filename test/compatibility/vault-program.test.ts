// Beside HashiCorp's Vault: the same questions get the same responses, and Vault's own Agent and Proxy work with Coffer as with their
// own server. `npm run compare -- --vault …` asks four times as much.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { differences } from "#test/compare/compare-steps.ts";
import { ComparedServer } from "#test/compare/compared-server.ts";
import { printed } from "#test/compare/differences.ts";
import { BASIC_STEPS } from "#test/compare/steps.ts";
import { AGENT_AT_VAULT, watchAgents } from "#test/compare/vault-agent.ts";
import { FreshServer, vaultProgram } from "#test/compare/vault-program.ts";
import { runTool } from "./foreign-tool.ts";

const program = vaultProgram();
const skip =
  program === undefined ? "HashiCorp's vault is not on this machine: name it in VAULT_PROGRAM" : false;
const started = new AsyncDisposableStack();
after(() => started.disposeAsync());

let ours: ComparedServer;
let theirs: ComparedServer;
before(async () => {
  if (program === undefined) return;
  const [mine, other] = await Promise.all([
    FreshServer.start(join(import.meta.dirname, "../../bin/coffer")),
    FreshServer.start(program),
  ]);
  ours = new ComparedServer(started.use(mine).address);
  theirs = new ComparedServer(started.use(other).address);
});

test("sealing, tokens, policies, mounts and kv respond as in Vault", { skip }, async () => {
  const found: string[] = [];
  for await (const difference of differences({ ours, theirs, isVault: true }, BASIC_STEPS))
    if (difference) found.push(printed(difference));
  assert.equal(found.join("\n"), "");
});

test("vault operator raft snapshot inspect reads a snapshot, as backup scripts do", { skip }, async (t) => {
  const file = join(tmpdir(), `coffer-inspected-${process.pid}.snap`);
  t.after(() => rmSync(file, { force: true }));
  const env = { VAULT_ADDR: ours.address, VAULT_TOKEN: ours.kept.get("root") ?? "" };
  await runTool(program ?? "", ["operator", "raft", "snapshot", "save", file], { env });
  assert.match(
    await runTool(program ?? "", ["operator", "raft", "snapshot", "inspect", file]),
    /logical\/root +\d+/,
  );
});

test("Vault's Agent and Proxy notice that a token was revoked", { skip }, async () => {
  const place = { program: program ?? "", address: ours.address, token: ours.kept.get("root") ?? "" };
  assert.deepEqual(await watchAgents(place), AGENT_AT_VAULT);
});
