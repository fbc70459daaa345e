// What a package puts on a machine, from `/` on: the program and what administrators expect beside it.
import { chmodSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { fishLines } from "#apps/cli/completion/install-completion.ts";

const DEPLOY = join(import.meta.dirname, "../../deploy");
const COMMAND = "/usr/bin/coffer";
/** From the unit for a server that was installed manually to the packages' places. */
const PLACES = [
  ["Copy this file to /etc/systemd/system; see docs/operate/deploying.md. ", ""],
  ["/usr/local/bin/coffer", COMMAND],
  ["ConditionFileNotEmpty=/etc/coffer/coffer.hcl", "ConditionDirectoryNotEmpty=/etc/coffer.d"],
  ["-config=/etc/coffer/coffer.hcl", "-config=/etc/coffer.d"],
  ["/etc/coffer/coffer.env", "/etc/coffer.d/coffer.env"],
] as const;

/** Files that belong to the administrator once they are installed. */
export const SETTINGS = ["/etc/coffer.d/coffer.hcl", "/etc/logrotate.d/coffer"];

/**
 * @param program is moved into the tree
 * @param build tells builds apart: the program of the former one stays while its server runs
 */
export function layOutInstalled(program: string, root: string, build: string): void {
  const put = (path: string, content: string | Uint8Array) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  };
  const link = (path: string, target: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    symlinkSync(target, join(root, path));
  };
  const shipped = (name: string) => readFileSync(join(DEPLOY, "packages", name));

  mkdirSync(join(root, "usr/lib/coffer"), { recursive: true });
  renameSync(program, join(root, "usr/lib/coffer", build));
  chmodSync(join(root, "usr/lib/coffer", build), 0o755);
  link("usr/lib/coffer/current", build);
  link("usr/bin/coffer", "../lib/coffer/current/bin/coffer");
  link("usr/share/doc/coffer/manual", "../../../lib/coffer/current/docs");

  put("usr/share/doc/coffer/copyright", readFileSync(join(DEPLOY, "../LICENSE")));
  put("etc/coffer.d/coffer.hcl", shipped("coffer.hcl"));
  put("etc/logrotate.d/coffer", shipped("logrotate"));
  put("usr/lib/systemd/system/coffer.service", packagedUnit());
  put("usr/share/man/man1/coffer.1.gz", gzipSync(shipped("coffer.1")));
  put("usr/share/bash-completion/completions/coffer", `complete -C ${COMMAND} coffer\n`);
  put("usr/share/fish/vendor_completions.d/coffer.fish", `${fishLines("coffer", COMMAND).join("\n")}\n`);
  put("usr/share/zsh/vendor-completions/_coffer", shipped("_coffer"));
}

/** @throws Error when the unit for servers installed manually has changed where packages differ from it */
export function packagedUnit(): string {
  let unit = readFileSync(join(DEPLOY, "systemd/coffer.service"), "utf8");
  for (const [from, to] of PLACES) {
    if (!unit.includes(from)) throw new Error(`deploy/systemd/coffer.service no longer has: ${from}`);
    unit = unit.replace(from, to);
  }
  return unit;
}
