// Starts the server's child processes without its open files. LevelDB opens files without close-on-exec, on
// its own threads and at any time, so only the child can know what it inherited. Each child therefore starts
// as Node, and closes them before any foreign code runs.
import { type ChildProcess, type IOType, type SpawnOptions, spawn } from "node:child_process";
import { existsSync } from "node:fs";

export type { ChildProcess };

export interface ProgramOptions {
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** No other descriptor reaches the program. */
  readonly stdio: [IOType | number, IOType, IOType];
}

const DESCRIPTORS = "/proc/self/fd";

/** Node's own descriptors are not files or directories. The one that lists them is already closed. */
const CLOSE_FILES = `
  const fs = process.getBuiltinModule("node:fs");
  for (const name of fs.readdirSync("${DESCRIPTORS}")) {
    const link = "${DESCRIPTORS}/" + name;
    const stats = Number(name) > 2 ? fs.statSync(link, { throwIfNoEntry: false }) : undefined;
    const isFile = stats?.isFile() || stats?.isDirectory();
    if (isFile && fs.readlinkSync(link).startsWith("/")) fs.closeSync(Number(name));
  }`;

/** Hides the program's variables, such as NODE_OPTIONS, from a launcher that has the server's privileges. */
const PREFIX = "COFFER_PASS_";

/** A program would inherit that Node ignores two signals, whereas a handler is reset to the default. */
const EXECUTE = `
  for (const signal of ["SIGPIPE", "SIGXFSZ"]) process.on(signal, () => {});
  const env = Object.entries(process.env)
    .filter(([name]) => name.startsWith("${PREFIX}"))
    .map(([name, value]) => [name.slice(${PREFIX.length}), value]);
  if (process.ppid === ${process.pid})
    process.execve(process.argv[1], process.argv.slice(1), Object.fromEntries(env));`;

/** macOS has no /proc, and needs no help: there, libuv passes on only the descriptors in `stdio`. */
function inheritsFiles(): boolean {
  return existsSync(DESCRIPTORS);
}

/** Runs Node with `args`. */
export function spawnNode(args: readonly string[], options: SpawnOptions): ChildProcess {
  const preload = inheritsFiles() ? [`--import=data:text/javascript,${encodeURIComponent(CLOSE_FILES)}`] : [];
  return spawn(process.execPath, [...preload, ...args], options);
}

/** Runs the program at `path`, which replaces the launcher and so has the returned process ID. */
export function spawnProgram(path: string, args: readonly string[], options: ProgramOptions): ChildProcess {
  if (!inheritsFiles()) return spawn(path, args, options);
  const hidden = Object.entries(options.env).map(([name, value]) => [PREFIX + name, value]);
  // Node may need the libraries that come with the package.
  const env = { ...Object.fromEntries(hidden), LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH };
  const launcher = ["--no-warnings", "--eval", CLOSE_FILES + EXECUTE, "--", path, ...args];
  // Unlike `process.execPath`, this link still works after an upgrade has deleted the file.
  return spawn("/proc/self/exe", launcher, { ...options, env });
}
