// sys/tools: hashes and random bytes for clients without a library for them. Nothing is stored.
import { hashTool, randomTool } from "#sdk/framework/hash-and-random.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { systemPath, systemReads } from "../model/system-path.ts";

export function toolPaths(): AnyPath<unknown>[] {
  return [
    ...hashTool.suffixes.map((suffix) =>
      systemPath(hashTool.fields, {
        pattern: `tools/${suffix}`,
        summary: hashTool.summary,
        operations: { update: systemReads(hashTool.run, { summary: "Hash an input." }) },
      }),
    ),
    ...randomTool.suffixes.map((suffix) =>
      systemPath(randomTool.fields, {
        pattern: `tools/${suffix}`,
        summary: randomTool.summary,
        operations: { update: systemReads(randomTool.run, { summary: "Generate random bytes." }) },
      }),
    ),
  ];
}
