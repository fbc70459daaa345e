// The commands of one section of the manual, for tests that run them between their own steps.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";

export function sectionCommands(page: string, title: string): string {
  const sections = readFileSync(join(import.meta.dirname, "../../../docs", page), "utf8").split(
    /^## (?:\d+\. )?/m,
  );
  const section = sections.find((text) => text.startsWith(`${title}\n`)) ?? "";
  const blocks = [...section.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block]) => block);
  assert.notEqual(blocks.length, 0, `${page} has no commands under "${title}"`);
  return blocks.join("");
}
