// The package for Debian on a fresh Debian without a network, from its installation to its end.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { FreshDebian } from "#test/installing/fresh-debian.ts";
import { copyProgram } from "#test/installing/released-program.ts";
import type { Architecture } from "../../../scripts/build/runtime-packages.ts";
import { makeDebianPackage } from "../../../scripts/release/debian-package.ts";
import { layOutInstalled } from "../../../scripts/release/installed-tree.ts";
import { settle } from "../../../scripts/release/tree.ts";

const FIRST = "/packages/first/*.deb";
const SECOND = "/packages/second/*.deb";

const debian = new FreshDebian("debconf", "libstdc++6", "passwd");
after(() => debian[Symbol.dispose]());
makePackages();

function inDebian(script: string): string[] {
  return debian.run(`install_package() { dpkg --force-unsafe-io --install "$@" >/dev/null; }\n${script}`);
}

test("installed, it starts with the example, and keeps secrets and settings over an upgrade", () => {
  const printed = inDebian(`
install_package ${FIRST}
stat -c '%U:%G %a' /etc/coffer.d
start
initialize
unseal; log_in
vault secrets enable -version=2 -path=secret kv
vault kv put secret/a who=world >/dev/null
echo '# mine' >>/etc/coffer.d/coffer.hcl

install_package ${SECOND}
tail -n 1 /etc/coffer.d/coffer.hcl
# The server of the former package still runs, and starts a thread that it has not needed yet.
vault secrets enable transit
vault write transit/keys/a type=rsa-2048 >/dev/null
vault kv get -field=who secret/a; echo
stop; start; unseal
vault kv get -field=who secret/a; echo
# Nothing needs the former program any more.
dpkg-reconfigure coffer
ls /usr/lib/coffer
stop`);
  assert.deepEqual(printed, [
    "root:coffer 750",
    "Success! Enabled the kv secrets engine at: secret/",
    "# mine",
    "Success! Enabled the transit secrets engine at: transit/",
    "world",
    "world",
    "current",
    "second",
  ]);
});

test("a removal keeps the data, and a purge deletes them only for those who say so", () => {
  const printed = inDebian(`
dpkg --remove coffer >/dev/null
ls /etc/coffer.d /var/lib/coffer | grep -c .
ls -d /usr/bin/vault /usr/bin/coffer /usr/lib/coffer 2>/dev/null || echo 'no program'
dpkg --purge coffer 2>&1 >/dev/null | grep stay
ls -d /etc/coffer.d 2>/dev/null || echo 'no settings'
ls -d /var/lib/coffer

install_package ${SECOND}
echo 'coffer coffer/remove-data boolean true' | debconf-set-selections
dpkg --purge coffer >/dev/null
ls -d /var/lib/coffer 2>/dev/null || echo 'no data'`);
  assert.ok(Number(printed.shift()) > 3, "settings and data");
  assert.deepEqual(printed, [
    "no program",
    "coffer: its secrets and audit logs stay in /var/lib/coffer, /var/lib/coffer-snapshots and /var/log/coffer",
    "no settings",
    "/var/lib/coffer",
    "no data",
  ]);
});

test("beside a real Vault that one has the name, whichever comes first", () => {
  const printed = inDebian(`
install_package ${SECOND}
vault version | cut -d ' ' -f 1,2 | head -c 7; echo
install_package /packages/vault.deb
vault
dpkg --purge coffer 2>/dev/null >&2
vault
install_package ${SECOND}
vault
dpkg --purge vault >/dev/null
dpkg-reconfigure coffer
vault version | head -c 7; echo`);
  assert.deepEqual(printed, ["Vault v", "the other", "the other", "the other", "Vault v"]);
});

/** Two versions of Coffer, and another vendor's package with the command `vault`. */
function makePackages(): void {
  const folder = join(debian.root, "packages");
  const architecture = process.arch as Architecture;
  for (const [index, build] of ["first", "second"].entries()) {
    const [root, output] = [join(folder, "root"), join(folder, build)];
    copyProgram(join(folder, "program"));
    layOutInstalled(join(folder, "program"), root, build);
    settle(root, 0);
    mkdirSync(output, { recursive: true });
    const release = { version: `0.${index}.0`, seconds: 0, architecture };
    makeDebianPackage(root, output, { ...release, isCompressed: false });
    rmSync(root, { recursive: true });
  }
  const other = join(folder, "vault");
  mkdirSync(join(other, "DEBIAN"), { recursive: true });
  mkdirSync(join(other, "usr/bin"), { recursive: true });
  writeFileSync(join(other, "usr/bin/vault"), "#!/bin/sh\necho the other\n", { mode: 0o755 });
  const control = "Package: vault\nVersion: 1\nArchitecture: all\nMaintainer: others\nDescription: other\n";
  writeFileSync(join(other, "DEBIAN/control"), control);
  execFileSync("dpkg-deb", ["--build", other, join(folder, "vault.deb")], { stdio: "ignore" });
}
