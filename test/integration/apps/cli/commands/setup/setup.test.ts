import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { runCommand } from "#test/run-command.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "coffer-setup-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const SEAL = 'seal "awskms" {\n  kms_key_id = "alias/unseal"\n  region     = "eu-central-1"\n}\n';

test("without flags it asks five questions, then shows what it would write", async () => {
  const cluster = join(folder, "cluster");
  const responses = [
    "a.example.com, b.example.com c.example.com",
    "vault.example.com",
    "",
    "yes",
    cluster,
    "y",
  ];
  const run = await runCommand("setup", { responses });
  assert.equal(run.code, 0, run.stderr);
  assert.match(run.questions.at(-1)?.text ?? "", /^Write 20 files to .*\? \[Y\/n\]/);
  assert.match(run.stdout, /api_addr {5}= "https:\/\/a\.example\.com:8200"/);
  const text = readFileSync(join(cluster, "b/coffer.hcl"), "utf8");
  assert.match(text, /leader_api_addr {5}= "https:\/\/c\.example\.com:8200"/);
  assert.match(text, /metrics_only/);
  assert.doesNotMatch(text, /^seal /m);
});

test("the scp command has an IPv6 address in brackets", async () => {
  const run = await runCommand(`setup -machine=2001:db8::1 -yes ${join(folder, "ipv6")}`);
  assert.match(run.stdout, /scp \S+ 'root@\[2001:db8::1\]:coffer\/'/);
});

test("the scp command does not name a directory with a colon as a host", async (t) => {
  const before = process.cwd();
  process.chdir(folder);
  t.after(() => process.chdir(before));
  const run = await runCommand("setup -machine=a.example.com -yes ./out-10:30");
  assert.match(run.stdout, /scp \.\/out-10:30\/a\/\* /);
});

test("the listeners of an IPv6 machine accept IPv6", async () => {
  const run = await runCommand(`setup -machine=2001:db8::1 -metrics -yes ${join(folder, "ipv6")}`);
  assert.deepEqual(run.stdout.match(/(?<=address +=) \S+/g), [' "[::]:8200"', ' "[::]:8210"']);
});

test("the files of a second run replace those of the first, and a newer package is installed", async () => {
  const cluster = join(folder, "cluster");
  const run = await runCommand(`setup -machine=a.example.com -yes ${cluster}`);
  assert.match(run.stdout, /scp \S+\/cluster\/a\/\* root@a\.example\.com:coffer/);

  const install = (...packages: string[]) => {
    for (const [at, name] of packages.entries()) {
      const file = join(cluster, "a", name);
      writeFileSync(file, name);
      utimesSync(file, at, at);
    }
    return installedBy(join(cluster, "a/install.sh"));
  };
  const installed = install("coffer-1.tgz", "coffer-2.tgz", "coffer-chart-2.tgz");
  assert.match(installed, /^npm install -g --prefix \/usr\/local \.\/coffer-2\.tgz$/m);
  assert.match(installed, /^systemctl restart coffer$/m);
  // Without npm, and none of another machine.
  assert.match(
    install("coffer_1_amd64.deb", "coffer_2_amd64.deb", "coffer_3_arm64.deb"),
    /^apt-get .* \.\/coffer_2_amd64\.deb$/m,
  );
  assert.match(
    install("coffer_1_amd64.deb", "coffer-9-linux-x64.tar.xz"),
    /^tar -xf coffer-9-linux-x64\.tar\.xz /m,
  );
});

/** With programs in place of those that would change this machine. @returns their calls */
function installedBy(script: string): string {
  const programs = join(folder, "programs");
  mkdirSync(programs, { recursive: true });
  const replaced = "apt-get install ln mkdir npm rm systemctl tar useradd id".split(" ");
  for (const name of replaced)
    writeFileSync(join(programs, name), `#!/bin/sh\necho ${name} "$@"\n`, { mode: 0o755 });
  writeFileSync(join(programs, "uname"), "#!/bin/sh\necho x86_64\n", { mode: 0o755 });
  const PATH = `${programs}:${process.env.PATH}`;
  return execFileSync("sh", [script], { env: { PATH }, encoding: "utf8" });
}

test("declining the last prompt writes no files", async () => {
  const run = await runCommand(["setup", join(folder, "c")], {
    responses: ["a.example.com", "", "", "", "n"],
  });
  assert.equal(run.code, 1);
  assert.equal(existsSync(join(folder, "c")), false);
});

test("seal blocks come into each configuration, and nothing else of their file", async () => {
  const seal = join(folder, "seal.hcl");
  const line = ["setup", "-machine=10.0.0.1", `-unseal=${seal}`, "-yes", join(folder, "c")];
  writeFileSync(seal, SEAL);
  assert.equal((await runCommand(line)).code, 0);
  assert.ok(readFileSync(join(folder, "c/10.0.0.1/coffer.hcl"), "utf8").endsWith(SEAL));
  writeFileSync(seal, `ui = false\n${SEAL}`);
  assert.match((await runCommand(line)).stderr, /contains more than seal stanzas: remove "ui"/);
});

for (const [machine, reason] of Object.entries({
  "https://a.example.com": /omit the scheme and port/,
  'a"; rm -r /': /is not a host name or IP address/,
  "a.example.com -machine=a.example.com": /a\.example\.com is specified twice/,
})) {
  test(`rejected: ${machine}`, async () => {
    const [first = "", second] = machine.split(/ (?=-machine)/);
    const words = ["setup", `-machine=${first}`, ...(second ? [second] : []), "-yes", join(folder, "c")];
    const run = await runCommand(words);
    assert.match(run.stderr, reason);
    assert.equal(existsSync(join(folder, "c")), false);
  });
}

test("an authority without its key is not replaced", async () => {
  const line = ["setup", "-machine=a.example.com", "-yes", folder];
  assert.equal((await runCommand(line)).code, 0);
  rmSync(join(folder, "ca.key"));
  assert.match((await runCommand(line)).stderr, /has only one of ca\.crt and ca\.key/);
});
