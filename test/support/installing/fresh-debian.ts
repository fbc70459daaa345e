// A fresh Debian in a folder, without a network, to install Coffer in.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Merged from the start: the package that merges a root later brings all of Perl. */
const MERGED = "/usr/share/mmdebstrap/hooks/merged-usr";

/** What users type, and the unit does: there is no systemd in the tree. */
const WORDS = `
export VAULT_ADDR=http://127.0.0.1:8200 DEBIAN_FRONTEND=noninteractive HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin
start() {
  install -d -o coffer -g coffer -m 0700 /var/lib/coffer /var/lib/coffer-snapshots /var/log/coffer
  command=$(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/coffer.service)
  setpriv --reuid=coffer --regid=coffer --init-groups env HOME=/var/lib/coffer $command >/tmp/log 2>&1 &
  server=$!
  until coffer status >/dev/null || [ $? = 2 ]; do kill -0 $server || { cat /tmp/log; exit 1; }; sleep 0.1; done 2>/dev/null
}
stop() { kill $server; wait $server; }
initialize() { coffer operator init -key-shares=1 -key-threshold=1 >/root/init; }
unseal() { coffer operator unseal "$(sed -n 's/^Unseal Key 1: //p' /root/init)" >/dev/null; }
log_in() { export VAULT_TOKEN="$(sed -n 's/^Initial Root Token: //p' /root/init)"; }
`;

export class FreshDebian implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "coffer-debian-"));
  /** Its files. */
  readonly root = join(this.#folder, "debian");

  /** @param packages beside the essential ones */
  constructor(...packages: readonly string[]) {
    const chosen = [
      "--variant=essential",
      `--include=usr-is-merged,${packages.join()}`,
      `--hook-dir=${MERGED}`,
    ];
    execFileSync("mmdebstrap", ["--quiet", ...chosen, "--format=directory", "bookworm", this.root], {
      stdio: "pipe",
    });
  }

  /** Runs a script there, with a loopback of its own as the only network. @returns the lines that it printed */
  run(script: string): string[] {
    const enter = `mount -t proc proc "$0/proc" && mount --bind /dev "$0/dev" && ip link set lo up && exec chroot "$0" /bin/sh -eu`;
    const own = ["--fork", "--kill-child", "--pid", "--mount", "--net"];
    const { status, stdout, stderr } = spawnSync("unshare", [...own, "sh", "-c", enter, this.root], {
      input: `${WORDS}${script}`,
      encoding: "utf8",
    });
    assert.equal(status, 0, `${stdout}\n${stderr}`);
    return stdout.trimEnd().split("\n");
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
