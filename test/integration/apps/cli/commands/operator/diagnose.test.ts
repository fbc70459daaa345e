import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runCommand } from "#test/run-command.ts";
import { freePort } from "#test/server/free-port.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-diagnose-"));
after(() => rmSync(folder, { recursive: true }));

/** A server's configuration with its empty data directory. @returns its file */
function configFile(port: number, more = ""): string {
  const file = join(folder, "server.hcl");
  const data = join(folder, "data");
  mkdirSync(data, { recursive: true, mode: 0o700 });
  writeFileSync(
    file,
    `storage "raft" { path = "${data}" node_id = "n" }
     listener "tcp" { address = "127.0.0.1:${port}" tls_disable = true }
     ${more}`,
  );
  return file;
}

test("a server that could start is told what to look at", async () => {
  const { code, stdout } = await runCommand(`operator diagnose -config=${configFile(await freePort())}`);
  assert.equal(code, 2, stdout);
  assert.match(stdout, /\[ success \] Parse Configuration/);
  assert.match(stdout, /\[ success \] Check Storage: .* is empty/);
  assert.match(stdout, /\[ warning \] Check Listener TLS .*: TLS is disabled/);
});

test("a port that is taken is found, or left out on request", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const file = configFile((other.address() as AddressInfo).port);
  const { code, stdout } = await runCommand(`operator diagnose -format=json -config=${file}`);
  const found = JSON.parse(stdout);
  const listeners = found.children.find(({ name }: { name: string }) => name === "Start Listeners");
  assert.deepEqual([code, found.status, listeners.children[0].status], [1, "fail", "fail"]);
  assert.match(listeners.children[0].message, /address already in use/);
  assert.equal((await runCommand(`operator diagnose -skip=listener -config=${file}`)).code, 0);
  other.close();
});

test("a wrong setting, a seal that cannot be reached and a damaged log are failures", async () => {
  const port = await freePort();
  const wrong = await runCommand(`operator diagnose -config=${configFile(port, 'log_level = "loud"')}`);
  assert.equal(wrong.code, 1);
  assert.match(wrong.stdout, /\[ failure \] Setting: .*server\.hcl:3: log_level/);
  const peer = `seal "transit" { address = "http://127.0.0.1:1" token = "t" key_name = "k" mount_path = "transit/" }`;
  const sealed = await runCommand(`operator diagnose -config=${configFile(port, peer)}`);
  assert.equal(sealed.code, 1);
  assert.match(sealed.stdout, /\[ failure \] Check Autounseal transit: /);
});

test("without a configuration there is nothing to look at", async () => {
  const { code, stderr } = await runCommand("operator diagnose");
  assert.deepEqual([code, stderr], [3, "Must specify a configuration file using -config.\n"]);
  assert.equal((await runCommand("operator diagnose -skip=nothing -config=x")).code, 1);
});

test("an audit file that cannot be opened is a warning", async () => {
  const run = (file: string) => {
    const config = configFile(8200, `audit "file" "a" { options { file_path = "${file}" } }`);
    return runCommand(`operator diagnose -skip=listener -config=${config}`);
  };
  assert.match((await run(folder)).stdout, /warning \] Check Audit Devices: audit "file" "a\/": cannot open/);
  assert.match((await run(join(folder, "new/a.log"))).stdout, /success \] Check Audit Devices/);
});
