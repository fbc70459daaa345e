// Scans a file or pasted text for the editor, and reports what it skips or may misread.
import { scanEnv } from "#lib/secret-files/env-file.ts";
import { linesUnlikeEnv, PROPERTIES_NAME } from "#lib/secret-files/file-names.ts";
import { lineOfDuplicateKey } from "#lib/secret-files/json-file.ts";
import { scanProperties } from "#lib/secret-files/properties-file.ts";
import { isSopsFile } from "#lib/secret-files/sops.ts";

/** The name of a text, and line numbers. */
type Warning = readonly ["fileSops" | "fileRepeatsKey" | "linesLeftOut" | "checkValue", readonly number[]];

interface ScannedFile {
  /** Absent for JSON, which the caller parses. */
  readonly values?: Record<string, string>;
  readonly warnings: readonly Warning[];
}

/** @param name of the file @throws UnreadableFile */
export function scanFile(text: string, name = ""): ScannedFile {
  const file = scanFormat(text, name.toLowerCase());
  return isSopsFile(text) ? { ...file, warnings: [["fileSops", []]] } : file;
}

function scanFormat(text: string, name: string): ScannedFile {
  const isCommentedJson = /^\s*\/[/*]/.test(text) && /(?:^|\*\/)[ \t]*\{/m.test(text);
  if (isCommentedJson || /^\s*\{/.test(text)) {
    const line = lineOfDuplicateKey(text);
    return { warnings: about("fileRepeatsKey", line === undefined ? [] : [line]) };
  }
  if (PROPERTIES_NAME.test(name)) {
    const { values, replaced, escaped, stray } = scanProperties(text);
    return {
      values,
      warnings: [...about("fileRepeatsKey", replaced), ...about("checkValue", [...escaped, ...stray])],
    };
  }
  const { values, ignored, unclear, replaced, commented, escaped, trimmed, shell } = scanEnv(text);
  const warnings = [
    ...about("linesLeftOut", [...ignored, ...unclear]),
    ...about("fileRepeatsKey", replaced),
    ...about("checkValue", [...commented, ...escaped, ...trimmed, ...shell, ...linesUnlikeEnv(name, text)]),
  ];
  return { values, warnings };
}

function about(name: Warning[0], lines: readonly number[]): readonly Warning[] {
  return lines.length === 0 ? [] : [[name, [...new Set(lines)].sort((a, b) => a - b)]];
}
