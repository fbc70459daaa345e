// Applies the formatter's line width to comments in src/, which Biome does not wrap.
import { globSync, readFileSync } from "node:fs";

const width: number = JSON.parse(readFileSync("biome.json", "utf8")).formatter.lineWidth;

for (const file of globSync("src/**/*.{ts,tsx}")) {
  for (const [index, line] of readFileSync(file, "utf8").split("\n").entries()) {
    if (line.length <= width || !/^ *(\/\/|\/?\*)/.test(line)) continue;
    console.error(`${file}:${index + 1}: wrap this comment at ${width} columns`);
    process.exitCode = 1;
  }
}
