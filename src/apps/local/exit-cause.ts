/** How the server, its launcher, Node and V8 begin the report of a fatal error. */
const FATAL = /^(coffer: |[A-Za-z]*Error\b|FATAL ERROR: )/;

/** The line of a node's output that says why it exited. A stack or further errors may follow it. */
export function exitCause(output: string): string {
  const lines = output.trim().split("\n");
  return lines.find((line) => FATAL.test(line)) ?? (lines.at(-1) || "no output");
}
