// Preloaded with `--import`, this takes from Node on Linux what macOS lacks (docs/decisions/platforms.md).
import dgram from "node:dgram";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import { join } from "node:path";

const LINUX_PATH = /^\/(proc|sys|dev\/shm|dev\/full|usr\/bin\/setpriv)(\/|$)/;
const PATCHED_BINDING = /\/native\/classic-level-/;
const FILE_FUNCTIONS = "access exists lstat mkdir mkdtemp open readdir readFile readlink stat statfs".split(
  " ",
);
const LOOPBACK_ALIAS = /^127\.(?!0\.0\.1$)/;
const MAX_SOCKET_PATH_BYTES = 103;
/** A build of Node need not export OpenSSL. */
const MISSING_SYMBOL = /^(prctl|X509_)/;

if (process.platform === "linux") {
  // LevelDB and esbuild still need their Linux binaries.
  process.env.npm_config_platform = "linux";
  const esbuild = `../../node_modules/@esbuild/linux-${process.arch}/bin/esbuild`;
  process.env.ESBUILD_BINARY_PATH = join(import.meta.dirname, esbuild);
  Object.defineProperty(process, "platform", { value: "darwin" });
  hideFiles();
  restrictSockets();
  hideSymbols();
  syncBuiltinESMExports();
}

function intercept(
  owner: object,
  name: string,
  apply: NonNullable<ProxyHandler<() => unknown>["apply"]>,
): void {
  if (name in owner) Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply }));
}

function hideFiles(): void {
  for (const owner of [fs, fs.promises])
    for (const name of FILE_FUNCTIONS.flatMap((name) => [name, `${name}Sync`]))
      intercept(owner, name, (original, self, [path, ...rest]) => {
        const isHidden = typeof path === "string" && (LINUX_PATH.test(path) || PATCHED_BINDING.test(path));
        return Reflect.apply(original, self, [isHidden ? `/proc/absent${path}` : path, ...rest]);
      });
}

function restrictSockets(): void {
  for (const [owner, syscall] of [
    [net.Server.prototype, "listen"],
    [dgram.Socket.prototype, "bind"],
  ] as const)
    intercept(owner, syscall, (original, socket, args) => {
      const [first, host] = args;
      const code = bindError(typeof first === "object" ? first : { path: String(first), host: String(host) });
      if (code === undefined) return Reflect.apply(original, socket, args);
      const error = Object.assign(new Error(`${syscall} ${code}`), { code, syscall });
      process.nextTick(() => socket.emit("error", error));
      return socket;
    });
}

function bindError({ reusePort, path = "", host = "" }: net.ListenOptions): string | undefined {
  if (reusePort) return "ENOTSUP";
  if (path.startsWith("\0") || Buffer.byteLength(path) > MAX_SOCKET_PATH_BYTES) return "EINVAL";
  return LOOPBACK_ALIAS.test(host) ? "EADDRNOTAVAIL" : undefined;
}

function hideSymbols(): void {
  // Loading the module warns that it is experimental, even in programs that never use it.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  const ffi = process.getBuiltinModule("node:ffi") ?? {};
  process.emitWarning = emitWarning;
  intercept(ffi, "dlopen", (original, self, args) => {
    const missing = Object.keys(args[1] ?? {}).find((name) => MISSING_SYMBOL.test(name));
    if (missing) throw new Error(`symbol not found: ${missing}`);
    return Reflect.apply(original, self, args);
  });
}
