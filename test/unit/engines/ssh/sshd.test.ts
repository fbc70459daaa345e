// OpenSSH's own client and server log in with certificates. They talk through a pipe: sshd serves one connection on its
// standard input, as inetd would start it.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { START_MS } from "#test/core-harness/test-clock.ts";
import { foreignTool, runTool } from "../../../compatibility/foreign-tool.ts";
import { inFolder, withRole } from "./ssh-stage.ts";

const SSHD = "/usr/sbin/sshd";
const skip = foreignTool("ssh").skip || foreignTool(SSHD).skip;
const user = userInfo().username;

const ISSUERS = [{ key_type: "rsa", key_bits: 2048 }, { key_type: "ed25519" }];

test("sshd lets in who has a certificate for the user, and ssh trusts the host's", { skip }, async () => {
  // sshd wants this folder when root starts it; Debian makes it when the service starts.
  if (user === "root") mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
  for (const issuer of ISSUERS) {
    const core = await withRole({ allowed_users: `${user},other` }, issuer);
    // sshd judges by the real time.
    core.clock.advanceMs(Date.now() - START_MS);
    const hosts = { key_type: "ca", allow_host_certificates: true, allowed_domains: "*" };
    await core.post("ssh/roles/hosts", hosts);
    const authority = (await core.get("ssh/config/ca")).data.public_key;
    await inFolder(async (folder) => {
      const sign = async (name: string, role: string, body: object) => {
        const public_key = readFileSync(join(folder, `${name}.pub`), "utf8");
        const { data } = await core.post(`ssh/sign/${role}`, { public_key, ...body } as never);
        writeFileSync(join(folder, `${name}-cert.pub`), data.signed_key);
      };
      for (const name of ["host", "id"]) {
        await runTool("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(folder, name)]);
      }
      await sign("host", "hosts", { cert_type: "host", valid_principals: "db.example.org" });
      writeFileSync(join(folder, "authority.pub"), authority);
      writeFileSync(join(folder, "known_hosts"), `@cert-authority *.example.org ${authority}`);
      writeFileSync(join(folder, "sshd_config"), configFor(folder));

      await sign("id", "web", { valid_principals: user });
      assert.equal(await logIn(folder), "hello\n");
      await sign("id", "web", { valid_principals: "other" });
      await assert.rejects(logIn(folder), /Permission denied/);
    });
  }
});

function configFor(folder: string): string {
  return `
HostKey ${folder}/host
HostCertificate ${folder}/host-cert.pub
TrustedUserCAKeys ${folder}/authority.pub
AuthorizedKeysFile none
PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin yes
StrictModes no
UsePAM no
PidFile none
`;
}

function logIn(folder: string): Promise<string> {
  const options = {
    ProxyCommand: `${SSHD} -i -f ${folder}/sshd_config -E ${folder}/log`,
    UserKnownHostsFile: `${folder}/known_hosts`,
    GlobalKnownHostsFile: "none",
    StrictHostKeyChecking: "yes",
    IdentitiesOnly: "yes",
    BatchMode: "yes",
  };
  const flags = Object.entries(options).flatMap(([name, value]) => ["-o", `${name}=${value}`]);
  const target = `${user}@db.example.org`;
  return runTool("ssh", ["-F", "none", "-i", join(folder, "id"), ...flags, target, "echo hello"]);
}
