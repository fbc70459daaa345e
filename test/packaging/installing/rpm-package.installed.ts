// The package for Red Hat, installed by rpm: a Debian in place of a Red Hat, whose packages need a network.
import assert from "node:assert/strict";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { FreshDebian } from "#test/installing/fresh-debian.ts";
import { copyProgram } from "#test/installing/released-program.ts";
import type { Architecture } from "../../../scripts/build/runtime-packages.ts";
import { layOutInstalled } from "../../../scripts/release/installed-tree.ts";
import { makeRpmPackage } from "../../../scripts/release/rpm-package.ts";
import { settle } from "../../../scripts/release/tree.ts";

const system = new FreshDebian("libstdc++6", "passwd", "rpm");
after(() => system[Symbol.dispose]());
const folder = join(system.root, "packages");
for (const [index, build] of ["first", "second"].entries()) {
  const root = join(folder, "root");
  copyProgram(join(folder, "program"));
  layOutInstalled(join(folder, "program"), root, build);
  settle(root, 0);
  mkdirSync(join(folder, build));
  const architecture = process.arch as Architecture;
  makeRpmPackage(root, join(folder, build), {
    version: `0.${index}.0`,
    seconds: 0,
    architecture,
    isCompressed: false,
  });
  rmSync(root, { recursive: true });
}

test("installed, upgraded and removed, it keeps secrets and settings", () => {
  const printed = system.run(`
# rpm does not know what Debian has.
install_package() { rpm --upgrade --nodeps "$@"; }
install_package /packages/first/*.rpm
stat -c '%U:%G %a' /etc/coffer.d
start; initialize; unseal; log_in
vault secrets enable -path=secret kv
vault kv put secret/a who=world >/dev/null
echo '# mine' >>/etc/coffer.d/coffer.hcl

install_package /packages/second/*.rpm 2>/dev/null
tail -n 1 /etc/coffer.d/coffer.hcl
# The server of the former package still runs, and starts a thread that it has not needed yet.
vault secrets enable transit
vault write transit/keys/a type=rsa-2048 >/dev/null
stop; start; unseal
vault kv get -field=who secret/a; echo
readlink /usr/lib/coffer/current
stop

rpm --erase --nodeps coffer 2>/dev/null
ls -d /usr/bin/coffer /usr/bin/vault 2>/dev/null || echo 'no program'
ls /etc/coffer.d
ls /var/lib/coffer | grep -c .`);
  assert.ok(Number(printed.pop()) > 0, "data");
  assert.deepEqual(printed, [
    "root:coffer 750",
    "Success! Enabled the kv secrets engine at: secret/",
    "# mine",
    "Success! Enabled the transit secrets engine at: transit/",
    "world",
    "second",
    "no program",
    "coffer.hcl.rpmsave",
  ]);
});
