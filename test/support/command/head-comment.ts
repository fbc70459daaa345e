import { readFileSync } from "node:fs";

/** The first comment of a program's file: its purpose and its usage. */
export function headComment(file: string): string {
  const [comment = ""] = readFileSync(file, "utf8").split(/^(?!\/\/)/m);
  return comment.replaceAll(/^\/\/ ?/gm, "").trimEnd();
}
