// Runs docs/kubernetes/tutorial.md as printed.
import assert from "node:assert/strict";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { busyboxImage } from "./busybox-image.ts";
import { ROOT, run } from "./chart-release.ts";

export async function runTutorial(directory: string): Promise<void> {
  const manifest = readFileSync(join(ROOT, "deploy/helm/tutorial/prometheus.yaml"), "utf8");
  const [, image] = /image: (\S+)/.exec(manifest) ?? [];
  // The node has no registry, so the image gets this machine's Prometheus.
  await run(`ctr images import ${busyboxImage(join(directory, "prometheus"), image, ["prometheus"])}
kubectl create namespace vault
kubectl label namespace vault pod-security.kubernetes.io/enforce=restricted`);
  // Keeps the backup out of the repository.
  symlinkSync(join(ROOT, "deploy"), join(directory, "deploy"));
  await runSections("tutorial.md", directory);
}

/** @param title of one section; by default, all are run */
export async function runSections(page: string, directory: string, title = ""): Promise<void> {
  const sections = readFileSync(join(ROOT, "docs/kubernetes", page), "utf8")
    .split(/^## /m)
    .slice(1)
    .filter((section) => section.startsWith(title));
  assert.ok(sections.length > 0, `${page} has no section ${title}`);
  for (const section of sections) {
    for (const [, block = ""] of section.matchAll(/^```sh\n(.*?)^```$/gms)) {
      const printed = await runBlock(block, directory);
      for (const [, expected = ""] of block.matchAll(/# => (.*)/g))
        assert.ok(printed.includes(expected), printed);
    }
    console.log(section.slice(0, section.indexOf("\n")));
  }
}

export function runBlock(block: string, directory: string): Promise<string> {
  return run(block, directory).catch((error: Error) => {
    // containerd can drop the input of `kubectl exec -i` (containerd/containerd#12734).
    if (!error.message.includes("standard input is empty")) throw error;
    console.log("repeating a login whose input was lost");
    return run(block, directory);
  });
}
