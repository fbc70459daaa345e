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
  const sections = textOf(page)
    .split(/^## /m)
    .slice(1)
    .filter((section) => section.startsWith(title));
  assert.ok(sections.length > 0, `${page} has no section ${title}`);
  for (const section of sections) {
    for (const block of blocksIn(section)) await block.run(directory);
    console.log(section.slice(0, section.indexOf("\n")));
  }
}

export interface PageBlock {
  /** Runs the commands, and checks the output that the page shows. */
  run(directory: string, adapt?: (script: string) => string): Promise<void>;
}

export function blocksOf(page: string): PageBlock[] {
  return blocksIn(textOf(page));
}

function textOf(page: string): string {
  return readFileSync(join(ROOT, "docs/kubernetes", page), "utf8");
}

function blocksIn(text: string): PageBlock[] {
  return Array.from(text.matchAll(/^```sh\n(.*?)^```$/gms), ([, block = ""]) => ({
    async run(directory, adapt = (script) => script) {
      const printed = await runBlock(adapt(block), directory);
      for (const [, expected = ""] of block.matchAll(/# => (.*)/g))
        assert.ok(printed.includes(expected), printed);
    },
  }));
}

export function runBlock(block: string, directory: string): Promise<string> {
  return run(block, directory).catch((error: Error) => {
    // containerd can drop the input of `kubectl exec -i` (containerd/containerd#12734).
    if (!error.message.includes("standard input is empty")) throw error;
    console.log("repeating a login whose input was lost");
    return run(block, directory);
  });
}
