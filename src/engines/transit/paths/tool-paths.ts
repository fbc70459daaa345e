// <mount>/hash and <mount>/random: hashes and random bytes, without any key.

import { hashTool, randomTool } from "#sdk/framework/hash-and-random.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import type { TransitMount } from "../transit-mount.ts";

export const hashPaths = hashTool.suffixes.map((suffix) =>
  definePath<TransitMount>()(hashTool.fields, {
    pattern: suffix,
    summary: hashTool.summary,
    operations: { update: reads((_mount, call) => hashTool.run(call), { summary: "Hash an input." }) },
  }),
);

export const randomPaths = randomTool.suffixes.map((suffix) =>
  definePath<TransitMount>()(randomTool.fields, {
    pattern: suffix,
    summary: randomTool.summary,
    operations: {
      update: reads((_mount, call) => randomTool.run(call), { summary: "Generate random bytes." }),
    },
  }),
);
