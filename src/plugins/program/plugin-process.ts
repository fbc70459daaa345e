// A plugin's process, which may serve several mounts.
import { existsSync } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { PLATFORM } from "#lib/process/platform.ts";
import { type ChildProcess, spawnProgram } from "#lib/process/spawn-child.ts";
import { EmptySchema, MultiplexingSupportResponseSchema, StdioDataSchema } from "#proto/plugin_pb.js";
import { EgressError } from "#sdk/logical/egress.ts";
import { Broker } from "./broker.ts";
import { type Handshake, parseHandshake } from "./handshake.ts";
import { type HostCertificate, PluginClient, PluginRejection } from "./plugin-client.ts";
import type { PluginDir } from "./plugin-dir.ts";
import { copyPluginFile, openPluginFile, type PluginFile } from "./plugin-file.ts";
import { PluginLog } from "./plugin-log.ts";
import { environmentOf, type PluginKind } from "./plugin-settings.ts";
import { type PluginUser, SETPRIV } from "./plugin-users.ts";
import { createSocketDir, type SocketDir } from "./socket-dir.ts";

export interface PluginProgram extends PluginFile {
  readonly kind: PluginKind;
  readonly args: readonly string[];
  readonly env: readonly string[];
}

export interface StartOptions {
  readonly plugins: PluginDir;
  readonly logger: Logger;
  monotonicMs(): number;
}

const START_MS = 60_000;
const CALL_MS = 10_000;
const END_MS = 2000;
const CERTIFICATE_DAYS = 3650;
/** The child gets the verified file as its standard input, which the plugin protocol does not use. */
const PROGRAM_DESCRIPTOR = 0;

interface Parts {
  readonly child: ChildProcess;
  readonly client: PluginClient;
  readonly broker: Broker;
  /** Resolves with the exit reason, after the process's directory is removed. */
  readonly exited: Promise<string>;
  readonly isMultiplexed: boolean;
}

export class PluginProcess {
  readonly client: PluginClient;
  readonly broker: Broker;
  readonly exited: Promise<string>;
  /** The process can serve several mounts, identified by `multiplexId`. */
  readonly isMultiplexed: boolean;
  readonly #child: ChildProcess;

  constructor({ child, client, broker, exited, isMultiplexed }: Parts) {
    this.#child = child;
    this.client = client;
    this.broker = broker;
    this.exited = exited;
    this.isMultiplexed = isMultiplexed;
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Asks the plugin to shut down and kills it after two seconds. */
  async end(): Promise<void> {
    const late = setTimeout(() => this.kill(), END_MS);
    // The response is usually lost, because the plugin stops its server first.
    const end = {
      path: "/plugin.GRPCController/Shutdown",
      requestType: EmptySchema,
      responseType: EmptySchema,
    };
    await this.client.call(end, {}, { timeoutMs: END_MS }).catch(() => {});
    await this.exited;
    clearTimeout(late);
  }

  kill(): void {
    this.#child.kill("SIGKILL");
  }

  /** Whether the plugin fails a health check. A single hanging request does not affect that. */
  async isHung(): Promise<boolean> {
    const health = {
      path: "/grpc.health.v1.Health/Check",
      requestType: EmptySchema,
      responseType: EmptySchema,
    };
    return this.client.call(health, {}, { timeoutMs: CALL_MS }).then(
      () => false,
      (error) => error instanceof EgressError && error.failure === "timed out",
    );
  }
}

/** @throws VaultError for a rejected file, EgressError if the program is not a plugin or fails to start */
export async function startPlugin(program: PluginProgram, options: StartOptions): Promise<PluginProcess> {
  const { plugins } = options;
  const file = await openPluginFile(plugins, program);
  const log = new PluginLog(options);
  let child: ChildProcess | undefined;
  let folder: SocketDir | undefined;
  try {
    folder = await createSocketDir(plugins.users);
    const { path, user, remove } = folder;
    const certificate = await makeSelfSignedCertificate({
      names: ["localhost"],
      addresses: [],
      validDays: CERTIFICATE_DAYS,
    });
    const home = user && (user.home ?? path);
    const env = environmentOf({ ...program, ...certificate, folder: path, home }, process.env);
    const [command = "", ...args] = await commandOf(folder, file, program);
    child = spawnProgram(command, [...args, ...program.args], {
      env,
      cwd: "/",
      stdio: [file.fd, "pipe", "pipe"],
    });
    const exited = exitOf(child).then(async (how) => {
      await remove();
      return how;
    });
    if (child.stderr) log.read(child.stderr);
    const handshake = parseHandshake(await firstLine(child, exited), program.kind);
    return await connect({ child, exited, log }, handshake, { certificate, folder: path });
  } catch (error) {
    child?.kill("SIGKILL");
    if (!child) await folder?.remove();
    const reason = error instanceof Error ? error.message : String(error);
    throw new EgressError("unreachable", `plugin ${program.command} did not start: ${reason}`, {
      cause: error,
    });
  } finally {
    await file.close();
  }
}

/** On Linux, executes the open file; elsewhere a private copy. */
async function commandOf(folder: SocketDir, file: FileHandle, program: PluginFile): Promise<string[]> {
  if (PLATFORM.canExecuteDescriptors) {
    const open = `/proc/self/fd/${PROGRAM_DESCRIPTOR}`;
    return existsSync(SETPRIV) ? [SETPRIV, ...privileges(folder.user), "--", open] : [open];
  }
  const copy = join(folder.path, "plugin");
  await copyPluginFile(file, program, copy);
  return [copy];
}

/** The kernel kills the plugin when the server exits. Otherwise it would continue to change passwords. */
function privileges(user: PluginUser | undefined): string[] {
  const always = ["--pdeathsig", "KILL", "--no-new-privs"];
  if (!user) return always;
  const { uid, gid, isListed } = user;
  const groups = isListed ? "--init-groups" : "--clear-groups";
  // Otherwise a plugin would inherit the capabilities of a server that is not root.
  const none = ["--inh-caps", "-all", "--ambient-caps", "-all"];
  return [...always, ...none, "--reuid", String(uid), "--regid", String(gid), groups];
}

async function connect(
  { child, exited, log }: { child: ChildProcess; exited: Promise<string>; log: PluginLog },
  { address, certificatePem }: Handshake,
  { certificate, folder }: { certificate: HostCertificate; folder: string },
): Promise<PluginProcess> {
  const client = new PluginClient(address, certificate, certificatePem);
  void exited.then(() => {
    client.close();
    broker.close();
  });
  const broker = new Broker(client, { certificate, pluginPem: certificatePem, folder });
  const print = log.lines();
  client.receive("/plugin.GRPCStdio/StreamStdio", StdioDataSchema, ({ data }) => print(data));
  const isMultiplexed = await servesSeveral(client);
  return new PluginProcess({ child, client, broker, exited, isMultiplexed });
}

async function servesSeveral(client: PluginClient): Promise<boolean> {
  const path = "/pluginutil.multiplexing.PluginMultiplexing/MultiplexingSupport";
  const method = { path, requestType: EmptySchema, responseType: MultiplexingSupportResponseSchema };
  try {
    return (await client.call(method, {}, { timeoutMs: CALL_MS })).supported;
  } catch (error) {
    if (error instanceof PluginRejection && error.isUnimplemented) return false;
    throw error;
  }
}

function exitOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.on("error", (error) => resolve(error.message));
    child.on("exit", (code, signal) => resolve(signal === null ? `exit code ${code}` : `signal ${signal}`));
  });
}

/** Continues to read after the first line, since a full pipe would block the plugin. */
function firstLine(child: ChildProcess, exited: Promise<string>): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const late = setTimeout(() => reject(new Error(`it printed nothing for ${START_MS / 1000} s`)), START_MS);
  let text = "";
  child.stdout?.setEncoding("utf8");
  child.stdout?.on("data", (piece: string) => {
    if (text.includes("\n")) return;
    text += piece.slice(0, MAX_HANDSHAKE);
    if (text.includes("\n") || text.length > MAX_HANDSHAKE) resolve(text.split("\n", 1)[0] ?? "");
  });
  void exited.then((how) =>
    reject(new Error(`it exited immediately (${how}): see its output in the server's log`)),
  );
  return promise.finally(() => clearTimeout(late));
}

const MAX_HANDSHAKE = 16_384;
