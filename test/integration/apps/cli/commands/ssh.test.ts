// `vault ssh`, with a real ssh engine behind it and a program in ssh's place that shows what it was started with.
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { destinationOf } from "#apps/cli/commands/ssh/ssh.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";
import { describeCertificate, USER_KEY, withRole } from "../../../../unit/engines/ssh/ssh-stage.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-cli-ssh-"));
const seen = join(folder, "seen");
const revoked: string[] = [];
let core: TestCore;
let vault: FakeVault;

before(async () => {
  core = await withRole();
  await core.post("ssh/roles/otp", { key_type: "otp", default_user: "ann", cidr_list: "127.0.0.0/8" });
  vault = await FakeVault.start((request, response) => {
    if (request.url === "/v1/sys/leases/revoke") {
      revoked.push(request.body);
      return { status: 204 };
    }
    const asked = {
      method: request.method,
      path: request.url.replace("/v1/", ""),
      body: JSON.parse(request.body || "{}"),
    };
    void core.request(asked as TestRequest).then(({ status, body }) => {
      response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
    });
    return undefined;
  });
  const programs = join(folder, "bin");
  mkdirSync(programs);
  const script = `#!/bin/sh\n{ echo "$0 $SSHPASS $*"; for o in "$@"; do case "$o" in Cert*File=*|UserKnown*File=*) cat "\${o#*=}";; esac; done; } > ${seen}\nexit 7\n`;
  for (const name of ["ssh", "sshpass"]) {
    writeFileSync(join(programs, name), script);
    chmodSync(join(programs, name), 0o755);
  }
  mkdirSync(join(folder, ".ssh"));
  writeFileSync(join(folder, ".ssh/id_ed25519"), "private\n");
  writeFileSync(join(folder, ".ssh/id_ed25519.pub"), `${USER_KEY}\n`);
});
after(async () => {
  rmSync(folder, { recursive: true });
  await vault[Symbol.asyncDispose]();
});

const run = (line: string, more: Record<string, string> = {}) =>
  runCommand(line, {
    homeDirectory: folder,
    environment: {
      VAULT_ADDR: vault.address,
      VAULT_TOKEN: core.rootToken,
      PATH: `${join(folder, "bin")}:/usr/bin:/bin`,
      ...more,
    },
  });

test("a key is signed for the user who logs in, and ssh starts with the certificate", async () => {
  const { code, stderr } = await run(
    "ssh -role=web -strict-host-key-checking=no bob@127.0.0.1 -p 2222 uptime",
  );
  assert.deepEqual([code, stderr], [7, ""]);
  const [line = "", certificate = ""] = readFileSync(seen, "utf8").split("\n");
  assert.match(
    line,
    /\/ssh .*-o IdentityFile=\S+id_ed25519 -o CertificateFile=\S+ bob@127\.0\.0\.1 -p 2222 uptime$/,
  );
  assert.match(line, /StrictHostKeyChecking=no/);
  assert.match(await describeCertificate(certificate), /Principals:\s+bob\s/);
});

test("hosts are trusted by a mount's issuer alone", async () => {
  await run("ssh -role=web -host-key-mount-point=ssh -host-key-hostnames=*.example.org ann@127.0.0.1");
  const text = readFileSync(seen, "utf8");
  assert.match(text, /StrictHostKeyChecking=yes/);
  assert.match(text, /^@cert-authority \*\.example\.org ssh-ed25519 /m);
});

test("the variables of Vault's command line say how to connect", async () => {
  await run("ssh -role=web ann@127.0.0.1", {
    VAULT_SSH_HOST_KEY_MOUNT_POINT: "ssh",
    VAULT_SSH_HOST_KEY_HOSTNAMES: "*.example.com",
    VAULT_SSH_EXECUTABLE: join(folder, "bin/sshpass"),
  });
  const text = readFileSync(seen, "utf8");
  assert.match(text, /^\S+\/sshpass .*StrictHostKeyChecking=yes/);
  assert.match(text, /^@cert-authority \*\.example\.com ssh-ed25519 /m);
  await run("ssh -role=web ann@127.0.0.1", {
    VAULT_SSH_STRICT_HOST_KEY_CHECKING: "yes",
    VAULT_SSH_USER_KNOWN_HOSTS_FILE: "/etc/hosts-of-ours",
  });
  assert.match(
    readFileSync(seen, "utf8"),
    /StrictHostKeyChecking=yes .*UserKnownHostsFile=\/etc\/hosts-of-ours/,
  );
});

test("sshpass enters a one-time password, which is revoked when the connection closes", async () => {
  const { code, stderr } = await run("ssh -mode=otp -role=otp ann@127.0.0.1");
  assert.equal(code, 7, stderr);
  const [, password = ""] = /sshpass (\S+) -e ssh .*-o Port=22 /.exec(readFileSync(seen, "utf8")) ?? [];
  assert.match(password, /^[0-9a-f-]{36}$/);
  assert.match(revoked.join(), /^\{"lease_id":"ssh\/creds\/otp\/[^"]+"\}$/);
});

test("the request is printed, and errors name what is missing", async () => {
  const shown = await run("ssh -role=web -no-exec -field=signed_key ann@127.0.0.1");
  assert.match(shown.stdout, /^ssh-ed25519-cert-v01@openssh\.com /);
  assert.match((await run("ssh ann@127.0.0.1")).stderr, /role is missing/);
  assert.match((await run("ssh -role=web root@127.0.0.1")).stderr, /allowed_users = \[ann, bob\]/);
});

test("the destination is found among ssh's own arguments", () => {
  const placeOf = (line: string) => destinationOf(line.split(" "));
  const ann = { user: "ann", host: "db", hasPort: false };
  assert.deepEqual(placeOf("ann@db uptime"), ann);
  assert.deepEqual(placeOf("-v -l ann db"), ann);
  assert.deepEqual(placeOf("-o User=x -vp 2222 ann@db"), { ...ann, hasPort: true });
  assert.deepEqual(placeOf("ssh://ann@[::1]:2222"), { user: "ann", host: "::1", hasPort: true });
  assert.throws(() => placeOf("-v"), /host is missing/);
});
