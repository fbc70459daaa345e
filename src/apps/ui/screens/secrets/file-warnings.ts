// What the editor skips in a file or pasted text, or may read differently from its author.
import { scanEnv } from "#lib/secret-files/env-file.ts";
import { lineOfDuplicateKey } from "#lib/secret-files/json-file.ts";
import { isSopsFile } from "#lib/secret-files/sops.ts";

/** The name of a text, and line numbers. */
type Warning = readonly ["fileSops" | "fileRepeatsKey" | "linesLeftOut" | "checkValue", readonly number[]];

export const isJsonText = (text: string): boolean => /^\s*\{/.test(text);

export function fileWarnings(text: string): readonly Warning[] {
  if (isSopsFile(text)) return [["fileSops", []]];
  if (isJsonText(text)) {
    const line = lineOfDuplicateKey(text);
    return line === undefined ? [] : [["fileRepeatsKey", [line]]];
  }
  const { ignored, unclear, replaced, commented, escaped, trimmed } = scanEnv(text);
  return [
    ...about("linesLeftOut", [...ignored, ...unclear]),
    ...about("fileRepeatsKey", replaced),
    ...about("checkValue", [...commented, ...escaped, ...trimmed]),
  ];
}

function about(name: Warning[0], lines: readonly number[]): readonly Warning[] {
  return lines.length === 0 ? [] : [[name, [...new Set(lines)].sort((a, b) => a - b)]];
}
