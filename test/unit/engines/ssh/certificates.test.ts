import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { runTool } from "../../../compatibility/foreign-tool.ts";
import { describeCertificate, inFolder, sshKeygen, USER_KEY, withRole } from "./ssh-stage.ts";

const { skip } = sshKeygen;

test("ssh-keygen reads what was asked for in a user's certificate", { skip }, async () => {
  const core = await withRole({ allowed_extensions: "permit-pty,permit-port-forwarding" });
  const { data } = await core.post("ssh/sign/web", {
    public_key: USER_KEY,
    valid_principals: "bob,ann",
    ttl: "30m",
    critical_options: { "source-address": "10.0.0.0/8", "force-command": "uptime" },
    extensions: { "permit-pty": "", "permit-port-forwarding": "" },
  });
  const said = (await describeCertificate(data.signed_key)).replace(/\s+/g, " ");
  for (const part of [
    "Type: ssh-ed25519-cert-v01@openssh.com user certificate",
    "Valid: from 2026-01-02T03:03:35 to 2026-01-02T03:34:05",
    "Principals: bob ann",
    "Critical Options: force-command uptime source-address 10.0.0.0/8",
    "Extensions: permit-port-forwarding permit-pty",
    `Serial: ${BigInt(`0x${data.serial_number}`)}`,
  ]) {
    assert.ok(said.includes(part), `${part} is missing in ${said}`);
  }
});

test("a host's certificate names hosts of the allowed domains", { skip }, async () => {
  const core = await withRole({
    allow_host_certificates: true,
    allowed_domains: "example.org",
    allow_subdomains: true,
    default_extensions: {},
  });
  const host = { public_key: USER_KEY, cert_type: "host" };
  const { data } = await core.post("ssh/sign/web", { ...host, valid_principals: "db.example.org" });
  assert.match(await describeCertificate(data.signed_key), /host certificate[\s\S]*db\.example\.org/);
  for (const valid_principals of ["example.org", "badexample.org", "db.example.com", "*"]) {
    const { errors } = await core.post("ssh/sign/web", { ...host, valid_principals });
    assert.match(errors[0] ?? "", /allowed_domains = \[example\.org\], allow_bare_domains = false/);
  }
});

test("every type of issuer signs every type of key", { skip }, async () => {
  await inFolder(async (folder) => {
    const keys: string[] = [];
    for (const [type, bits] of [
      ["rsa", 2048],
      ["ecdsa", 384],
      ["ecdsa", 521],
      ["ed25519", 256],
    ] as const) {
      const file = join(folder, `${type}${bits}`);
      await runTool("ssh-keygen", ["-q", "-t", type, "-b", String(bits), "-N", "", "-f", file]);
      keys.push(readFileSync(`${file}.pub`, "utf8"));
    }
    for (const [issuer, algorithm_signer, using] of [
      [{ key_type: "rsa", key_bits: 2048 }, "default", "rsa-sha2-256"],
      [{ key_type: "rsa", key_bits: 2048 }, "rsa-sha2-512", "rsa-sha2-512"],
      [{ key_type: "ec" }, "default", "ecdsa-sha2-nistp256"],
      [{ key_type: "ec", key_bits: 521 }, "default", "ecdsa-sha2-nistp521"],
      [{ key_type: "ssh-ed25519" }, "rsa-sha2-256", "ssh-ed25519"],
    ] as const) {
      const core = await withRole({ algorithm_signer }, issuer);
      for (const public_key of keys) {
        const { data, errors } = await core.post("ssh/sign/web", { public_key });
        assert.deepEqual(errors, []);
        assert.match(await describeCertificate(data.signed_key), new RegExp(`using ${using}`));
      }
    }
  });
});

test("an issued private key belongs to its certificate", { skip }, async () => {
  const core = await withRole();
  for (const key_type of ["rsa", "ec", "ed25519"]) {
    const { data } = await core.post("ssh/issue/web", {
      key_type,
      ...(key_type === "rsa" && { key_bits: 2048 }),
    });
    await inFolder(async (folder) => {
      const file = join(folder, "id");
      writeFileSync(file, data.private_key, { mode: 0o600 });
      const [type, blob] = (await runTool("ssh-keygen", ["-y", "-f", file])).split(" ");
      const again = await core.post("ssh/sign/web", { public_key: `${type} ${blob}` });
      const fingerprint = /Public key: (.*)/;
      const expected = fingerprint.exec(await describeCertificate(again.data.signed_key))?.[1];
      assert.equal(fingerprint.exec(await describeCertificate(data.signed_key))?.[1], expected);
    });
  }
});

test("CVE-2024-7594: a certificate without names needs a role that allows that", async () => {
  const none = await withRole({ default_user: "" });
  const rejected = await none.post("ssh/sign/web", { public_key: USER_KEY, valid_principals: "" });
  assert.match(rejected.errors[0] ?? "", /missing valid_principals/);
  const any = await withRole({ default_user: "", allowed_users: "*" });
  assert.equal((await any.post("ssh/sign/web", { public_key: USER_KEY })).status, 400);
  const allowed = await withRole({ default_user: "", allow_empty_principals: true });
  const { status, body } = await allowed.post("ssh/sign/web", { public_key: USER_KEY });
  assert.equal(status, 200);
  assert.match(body.warnings.join(), /names no user, so OpenSSH will not accept it/);
});

test("a certificate has as many names as OpenSSH reads", { skip }, async () => {
  const core = await withRole({ allowed_users: "*" });
  const names = Array.from({ length: 257 }, (_, at) => `user${at}`);
  const { data } = await core.post("ssh/sign/web", {
    public_key: USER_KEY,
    valid_principals: names.slice(1),
  });
  assert.match(await describeCertificate(data.signed_key), /user256\s/);
  const { errors } = await core.post("ssh/sign/web", { public_key: USER_KEY, valid_principals: names });
  assert.match(errors.join(), /valid_principals: OpenSSH reads at most 256 principals/);
});

test("a role that names only a default user signs for that user alone", async () => {
  const core = await withRole({ allowed_users: "" });
  const { data } = await core.post("ssh/sign/web", { public_key: USER_KEY });
  assert.match(await describeCertificate(data.signed_key), /Principals: \s+ann\s+Critical/);
  const other = await core.post("ssh/sign/web", { public_key: USER_KEY, valid_principals: "bob" });
  assert.match(other.errors[0] ?? "", /bob.* is not allowed by the role/);
});

test("a key copied from a terminal may have its line breaks; two keys are rejected", async () => {
  const core = await withRole();
  const public_key = USER_KEY.replaceAll(/(.{30})/g, "$1\r\n");
  const { data } = await core.post("ssh/sign/web", { public_key });
  const bytesOf = (line: string) => Buffer.from(line.split(" ")[1] ?? "", "base64");
  assert.ok(bytesOf(data.signed_key).includes(bytesOf(USER_KEY).subarray(-32)));
  const { errors } = await core.post("ssh/sign/web", { public_key: `${USER_KEY}\n${USER_KEY}` });
  assert.match(errors.join(), /public_key must contain one key/);
});

test("the users of a role may come from a file with one name on each line", async () => {
  const core = await withRole({ allowed_users: "ann\r\nben\n", default_user: "" });
  const sign = (valid_principals: string) =>
    core.post("ssh/sign/web", { public_key: USER_KEY, valid_principals });
  assert.equal((await sign("ben")).status, 200);
  assert.match((await sign("root")).errors.join(), /allowed_users = \[ann, ben\]/);
});

test("rejections name the parameter and the role's rule", async () => {
  const core = await withRole({ max_ttl: "2h", allowed_critical_options: "force-command" });
  for (const [body, expected] of [
    [{ public_key: "" }, /missing public_key/],
    [{ public_key: "hello" }, /public_key is not an SSH public key/],
    [{ public_key: USER_KEY.slice(0, 60) }, /public_key is/],
    [{ valid_principals: "ann,root" }, /name 2 of valid_principals \(root\) .* allowed_users = \[ann, bob\]/],
    [{ valid_principals: "ann,*" }, /name 2 of valid_principals/],
    [{ valid_principals: "ann\nroot" }, /name 2 of valid_principals \(root\)/],
    [{ valid_principals: "ann\0root" }, /control characters/],
    [{ cert_type: "host" }, /allow_host_certificates = false/],
    [{ cert_type: "other" }, /cert_type must be/],
    [{ ttl: "3h" }, /ttl is larger than maximum allowed 7200, the role.s max_ttl/],
    [{ key_id: "me" }, /allow_user_key_ids = false/],
    [{ extensions: { "permit-pty": "" } }, /allowed_extensions = \[\]/],
    [{ critical_options: { "verify-required": "" } }, /allowed_critical_options = \[force-command\]/],
  ] as const) {
    const { status, errors } = await core.post("ssh/sign/web", { public_key: USER_KEY, ...body } as never);
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", expected);
  }
});

test("K15: a request adds no user by a list, a pattern or a line feed, and no option by its name", async () => {
  const core = await withRole({
    allowed_extensions: "permit-pty",
    allowed_critical_options: "force-command",
  });
  for (const body of [
    { valid_principals: "root,*" },
    { valid_principals: ["ann,root"] },
    { valid_principals: "ann\nroot" },
    { extensions: { "permit-pty,permit-X11-forwarding": "" } },
    { extensions: { "permit-pty\0permit-X11-forwarding": "" } },
    { critical_options: { "force-command": "uptime", "source-address": "0.0.0.0/0" } },
  ]) {
    assert.equal((await core.post("ssh/sign/web", { public_key: USER_KEY, ...body })).status, 400);
  }
});

test("a role limits the types and sizes of keys", async () => {
  for (const [allowed, isAllowed] of [
    [{ rsa: 2048 }, false],
    [{ rsa: [2048], ed25519: 0 }, true],
    [{ "ssh-ed25519": 0 }, true],
    [{}, true],
  ] as const) {
    const core = await withRole({ allowed_user_key_lengths: allowed });
    const { status } = await core.post("ssh/sign/web", { public_key: USER_KEY });
    assert.equal(status, isAllowed ? 200 : 400, JSON.stringify(allowed));
  }
});

test("the key id follows the role's format", { skip }, async () => {
  const core = await withRole({ key_id_format: "{{role_name}}/{{token_display_name}}" });
  const { data } = await core.post("ssh/sign/web", { public_key: USER_KEY });
  assert.match(await describeCertificate(data.signed_key), /Key ID: "web\/.*"/);
});

test("too many extensions and too long unknown names are rejected with the limit", async () => {
  const core = await withRole({ allowed_extensions: "*" });
  const named = (prefix: string) =>
    Object.fromEntries(Array.from({ length: 1001 }, (_, at) => [prefix + at, "x"]));
  const sign = async (body: object) =>
    (
      await core.post("ssh/sign/web", { public_key: USER_KEY, valid_principals: "ann", ...body })
    ).errors.join();
  assert.match(await sign({ extensions: named("e") }), /limit of 1000 entries/);
  const role = { key_type: "ca", allow_user_certificates: true, default_extensions: named("e") };
  assert.match((await core.post("ssh/roles/many", role)).errors.join(), /limit of 1000 entries/);
  assert.match(await sign(named("e".repeat(1100))), /limit of 1048576 characters/);
});

const FORCED = { "force-command": "backup", "source-address": "10.0.0.0/8" };

for (const [allowed, requested, expected] of [
  ["", { "verify-required": "" }, "force-command backup source-address 10.0.0.0/8 verify-required"],
  ["none", { "force-command": "backup" }, "force-command backup source-address 10.0.0.0/8"],
  ["source-address", { "source-address": "10.1.0.0/16" }, "force-command backup source-address 10.1.0.0/16"],
] as const)
  test(`a request for ${Object.keys(requested)} keeps the role's other critical options`, {
    skip,
  }, async () => {
    const core = await withRole({ default_critical_options: FORCED, allowed_critical_options: allowed });
    const { data } = await core.post("ssh/sign/web", { public_key: USER_KEY, critical_options: requested });
    const shown = (await describeCertificate(data.signed_key)).replace(/\s+/g, " ");
    assert.equal(/Critical Options: (.*) Extensions/.exec(shown)?.[1], expected);
  });

test("a request cannot change a critical option that the role does not name for it", async () => {
  const core = await withRole({ default_critical_options: FORCED });
  const critical_options = { "source-address": "0.0.0.0/0" };
  const { errors } = await core.post("ssh/sign/web", { public_key: USER_KEY, critical_options });
  assert.match(errors.join(), /the role sets source-address, and allowed_critical_options does not name it/);
});

for (const [allowed, text, value, status] of [
  ["*", "ann", "ann", 200],
  ["*", "ann", "bob", 400],
  ["*", "{{identity.entity.name}}", "bob", 400],
  ["login@example.com", "ann", "bob", 200],
] as const)
  test(`with allowed_extensions=${allowed}, ${value} in place of the default ${text} gives ${status}`, async () => {
    const core = await withRole({
      allowed_extensions: allowed,
      default_extensions: { "login@example.com": text },
      default_extensions_template: true,
    });
    const extensions = { "login@example.com": value };
    assert.equal((await core.post("ssh/sign/web", { public_key: USER_KEY, extensions })).status, status);
  });
