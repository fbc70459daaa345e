// The file system of the container image: the program, what it needs of Debian, and the folders of Vault's image. There is no shell.
import {
  cpSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { buildSync } from "esbuild";
import { RUNTIME } from "../build/bundled-node.ts";

const START = join(import.meta.dirname, "../../deploy/docker/start");
const PROGRAM = "opt/coffer";
const LIBRARIES = "c,m,dl,pthread,rt,resolv,nss_dns,nss_files,gcc_s,stdc++,atomic,smartcols,jemalloc";
const USED_OF_DEBIAN = [
  "{etc,usr/lib}/os-release",
  "etc/debian_version",
  "usr/{lib,lib64}/ld-linux*",
  `usr/lib/*/{ld-linux*,lib{${LIBRARIES}}.so*}`,
  "usr/bin/{dumb-init,prlimit,sleep}",
  "usr/share/doc/*/copyright",
  "var/lib/dpkg/status.d/*",
];
/** Numbers and name of Vault's image, so that volumes and charts made for it fit. */
const ACCOUNTS = {
  "etc/passwd": "root:x:0:0:root:/root:/usr/sbin/nologin\nvault:x:100:1000::/home/vault:/usr/sbin/nologin\n",
  "etc/group": "root:x:0:\nvault:x:1000:\n",
};

/** @param debian where its packages were extracted */
export function layOutSystem(debian: string, root: string): void {
  for (const path of globSync(USED_OF_DEBIAN, { cwd: debian }))
    cpSync(join(debian, path), join(root, path), { verbatimSymlinks: true });
  for (const name of ["bin", "lib", "lib64"]) link(root, name, `usr/${name}`);
  for (const [path, text] of Object.entries(ACCOUNTS)) put(join(root, path), text);
  const authorities = globSync("usr/share/ca-certificates/mozilla/*.crt", { cwd: debian }).sort();
  put(
    join(root, "etc/ssl/certs/ca-certificates.crt"),
    authorities.map((path) => readFileSync(join(debian, path), "utf8")).join(""),
  );
}

/** Node is the larger part and changes rarely. @param program the tree of an archive, is moved there */
export function layOutImageProgram(
  program: string,
  roots: { readonly program: string; readonly node: string },
): void {
  const folder = join(roots.program, PROGRAM);
  move(program, folder);
  move(join(folder, RUNTIME), join(roots.node, PROGRAM, RUNTIME));
  for (const name of ["bin", "docs", "lib"]) rmSync(join(folder, name), { recursive: true });
  const names = { coffer: ["coffer", "vault", "bao"], entrypoint: ["docker-entrypoint.sh"] };
  for (const [name, commands] of Object.entries(names)) {
    put(join(folder, "bin", name), builtStart(name), 0o755);
    for (const command of commands)
      link(roots.program, `usr/local/bin/${command}`, `/${PROGRAM}/bin/${name}`);
  }
  link(roots.node, "usr/local/bin/node", `/${PROGRAM}/${RUNTIME}/bin/node`);
  // OpenBao's chart knows the same folders by another name.
  link(roots.program, "openbao", "vault");
}

/** With Node as its interpreter, since there is no other. */
function builtStart(name: string): string {
  const { outputFiles } = buildSync({
    entryPoints: [join(START, `${name}.ts`)],
    banner: { js: "#!/usr/local/bin/node --no-warnings" },
    bundle: true,
    format: "esm",
    platform: "node",
    target: "esnext",
    write: false,
  });
  return outputFiles[0]?.text ?? "";
}

function put(path: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode });
}

function move(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  renameSync(from, to);
}

function link(root: string, path: string, target: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  symlinkSync(target, join(root, path));
}
