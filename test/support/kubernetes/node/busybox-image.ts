// BusyBox of this machine as an image: it holds the network of each pod, and pods may use it too. No registry is needed.
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { sha256 } from "#lib/crypto/sha256.ts";
import { programPath } from "../programs.ts";

export const BUSYBOX_IMAGE = "busybox:latest";

/**
 * @param folder that does not exist yet
 * @param programs of this machine, to add to /bin
 * @returns an archive as `docker save` writes it
 */
export function busyboxImage(folder: string, tag = BUSYBOX_IMAGE, programs: readonly string[] = []): string {
  const root = join(folder, "root");
  mkdirSync(join(root, "bin"), { recursive: true });
  for (const name of execFileSync("busybox", ["--list"], { encoding: "utf8" }).split("\n"))
    if (name !== "" && name !== "busybox") symlinkSync("busybox", join(root, "bin", name));
  for (const name of ["busybox", ...programs]) {
    const path = programPath(name);
    copyFileSync(path, join(root, "bin", name));
    // A static one has none, and ldd fails.
    for (const [library] of spawnSync("ldd", [path], { encoding: "utf8" }).stdout.matchAll(/\/\S+/g)) {
      mkdirSync(join(root, dirname(library)), { recursive: true });
      copyFileSync(library, join(root, library));
    }
  }
  const layer = join(folder, "layer.tar");
  execFileSync("tar", ["-C", root, "-cf", layer, "."]);
  const config = {
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    os: "linux",
    rootfs: {
      type: "layers",
      diff_ids: [`sha256:${Buffer.from(sha256(readFileSync(layer))).toString("hex")}`],
    },
    config: { Cmd: ["/bin/sleep", "2147483647"], Env: ["PATH=/bin"] },
  };
  writeFileSync(join(folder, "config.json"), JSON.stringify(config));
  const manifest = [{ Config: "config.json", RepoTags: [tag], Layers: ["layer.tar"] }];
  writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest));
  execFileSync("tar", ["-C", folder, "-cf", "image.tar", "config.json", "manifest.json", "layer.tar"], {
    cwd: folder,
  });
  return join(folder, "image.tar");
}
