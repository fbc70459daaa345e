// Tools of other languages: where one is absent its tests are skipped aloud, except in the gate, where that is a failure.
import { spawn, spawnSync } from "node:child_process";

export interface ForeignTool {
  /** For node:test: false, or why not. */
  skip: string | false;
}

/** @param versionArgs absent: it need only exist, in the path or where `name` says */
export function foreignTool(name: string, versionArgs?: readonly string[]): ForeignTool {
  const [command, args] = versionArgs ? [name, versionArgs] : ["sh", ["-c", `command -v ${name}`]];
  const isHere = spawnSync(command, args, { stdio: "ignore" }).status === 0;
  if (!isHere && process.env.COFFER_CI) throw new Error(`${name} is missing: CI needs it`);
  return { skip: isHere ? false : `${name} is not on this machine` };
}

export interface RunOptions {
  cwd?: string;
  env?: Readonly<Record<string, string>>;
}

/** @returns standard output. @throws Error with everything it printed when it fails */
export function runTool(name: string, args: readonly string[], options: RunOptions = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(name, args, { cwd: options.cwd, env: { ...process.env, ...options.env } });
    let output = "";
    let errors = "";
    child.stdout.on("data", (chunk) => {
      output += chunk;
    });
    child.stderr.on("data", (chunk) => {
      errors += chunk;
    });
    child.once("error", reject);
    child.once("exit", (code) => {
      if (code === 0) resolve(output);
      else reject(new Error(`${name} ${args.join(" ")} ended with ${code}:\n${output}\n${errors}`));
    });
  });
}
