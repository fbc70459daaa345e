// The script that planted-crashes.ts preloads into each thread of a node.
import { appendFileSync, readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import type { CrashKind, CrashSite } from "./planted-crashes.ts";

const { PLANTED_CRASHES: folder, PLANTED_CRASHES_NODE: node } = process.env;
const sites: CrashSite[] = JSON.parse(readFileSync(`${folder}/sites`, "utf8"));

const CRASHES: Record<CrashKind, () => void> = {
  // Outside the caller's stack, where nothing catches it.
  throw: () =>
    queueMicrotask(() => {
      throw new Error("planted crash");
    }),
  "out-of-memory": () => {
    for (const held = []; ;) held.push(new Array(10_000).fill(0));
  },
  kill: () => process.kill(process.pid, "SIGKILL"),
  hang: () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
};

function plantedCrash(site: number): void {
  const armed: { site?: number; kind: CrashKind } = JSON.parse(readFileSync(`${folder}/armed`, "utf8"));
  if (armed.site !== site) return;
  appendFileSync(`${folder}/crashed`, `${node}\n`);
  CRASHES[armed.kind]();
}

Object.assign(globalThis, { plantedCrash });
registerHooks({
  load(url, context, load) {
    const loaded = load(url, context);
    if (!url.includes("/.cache/program") || !loaded.source) return loaded;
    let source = loaded.source.toString();
    for (const [site, { after, when = "true" }] of sites.entries())
      source = source.replaceAll(after, () => `${after} if (${when}) plantedCrash(${site});`);
    return { ...loaded, source };
  },
});
