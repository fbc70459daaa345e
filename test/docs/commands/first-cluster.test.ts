// docs/get-started/production-cluster.md, typed from top to end. Three addresses of loopback are the machines, and this test stands for install.sh.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { commandsOf } from "#test/tour/page-commands.ts";
import { until } from "#test/until.ts";

const root = join(import.meta.dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "coffer-first-cluster-"));
const port = await freePort();
const MACHINES = ["127.0.0.2", "127.0.0.3", "127.0.0.4"];
const nodes: PrintingProcess[] = [];

after(async () => {
  for (const node of nodes) await node.end("SIGTERM");
  rmSync(folder, { recursive: true, force: true });
});

test("from coffer setup to an application that reads its secret, as the page says", async () => {
  const commands = MACHINES.reduce(
    (text, machine, at) => text.replaceAll(`node${at + 1}.example.com`, machine),
    commandsOf("get-started/production-cluster.md"),
  );
  const [files = "", afterwards = ""] = commands.split(/(?=^export VAULT_ADDR=)/m);
  assert.match(type(files), /The files are in coffer-cluster/);
  const generated = join(folder, "coffer-cluster");
  assert.match(readFileSync(join(generated, "127.0.0.2/coffer.hcl"), "utf8"), /seal "awskms"/);
  // There is no KMS here, so the nodes that run use the page's other automatic seal.
  rmSync(generated, { recursive: true });
  type(files.replace("-unseal=seal.hcl", "-unseal=file"));
  for (const machine of MACHINES) nodes.push(await install(machine));
  const printed = type(afterwards, true);
  assert.match(printed, /^127\.0\.0\.2 .*leader/m);
  assert.match(printed, /^first/m);
  assert.match(printed, /^vault_core_active\b.* 1$/m);
  assert.match(printed, /^display_name +userpass-ann$/m);
});

test("a second run renews the certificates and keeps the authority and the seal's key", () => {
  const read = (name: string) => readFileSync(join(folder, "coffer-cluster", name), "utf8");
  const [authority, key, certificate] = [read("ca.crt"), read("seal.key"), read("127.0.0.2/node.crt")];
  type(`${root}/bin/coffer setup -unseal=file -machine=127.0.0.2 -yes coffer-cluster`);
  assert.deepEqual([read("ca.crt"), read("seal.key")], [authority, key]);
  assert.notEqual(read("127.0.0.2/node.crt"), certificate);
  assert.match(
    type("openssl verify -x509_strict -CAfile coffer-cluster/ca.crt coffer-cluster/*/node.crt"),
    /OK/,
  );
});

function type(commands: string, isPatient = false): string {
  const output = join(folder, "output.txt");
  const run = spawnSync("bash", ["-euc", atPorts(commands)], {
    cwd: folder,
    env: { PATH: `${root}/bin:${process.env.PATH}`, HOME: folder },
    stdio: ["ignore", openSync(output, "w"), openSync(output, "a")],
    timeout: isPatient ? 150_000 : 60_000,
  });
  const printed = readFileSync(output, "utf8");
  assert.equal(run.status, 0, printed + nodes.map((node) => node.output).join("\n"));
  return printed;
}

/** The same ports at each address, and folders of this test in place of the machine's. */
function atPorts(text: string): string {
  return text
    .replaceAll(":8200", `:${port}`)
    .replaceAll(":8201", `:${port + 1}`)
    .replaceAll(":8210", `:${port + 3}`)
    .replaceAll("/var/log/coffer", folder);
}

async function install(machine: string): Promise<PrintingProcess> {
  const files = join(folder, "coffer-cluster", machine);
  assert.ok(existsSync(join(files, "install.sh")));
  const data = join(folder, machine);
  mkdirSync(data);
  const text = atPorts(readFileSync(join(files, "coffer.hcl"), "utf8"))
    .replaceAll("0.0.0.0", machine)
    .replaceAll("/var/lib/coffer", data)
    .replaceAll("/etc/coffer/tls", files)
    .replaceAll("/etc/coffer", files);
  writeFileSync(join(data, "coffer.hcl"), text);
  const node = new PrintingProcess(join(root, "bin/coffer"), [
    "server",
    `-config=${join(data, "coffer.hcl")}`,
  ]);
  await until(
    `the server at ${machine} has started`,
    () => node.output.includes("Vault server started") || undefined,
  );
  return node;
}
