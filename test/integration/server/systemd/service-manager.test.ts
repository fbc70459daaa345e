// A unit with Type=notify and the usual NotifyAccess=main: systemd hears only the service's main process.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { ServiceManager } from "#integrations/systemd/service-manager.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { foreignTool } from "../../../compatibility/foreign-tool.ts";

const skip = process.platform === "linux" ? foreignTool("python3", ["--version"]).skip : "Linux alone has it";
const TIMEOUT_MS = 60_000;

class Systemd {
  readonly path: string;
  readonly #process: PrintingProcess;

  private constructor(path: string, process: PrintingProcess) {
    this.path = path;
    this.#process = process;
  }

  static async start(t: TestContext, name = "notify"): Promise<Systemd> {
    const folder = mkdtempSync(join(tmpdir(), "coffer-systemd-"));
    const path = name.startsWith("@") ? name : join(folder, name);
    const script = join(import.meta.dirname, "notify_socket.py");
    const receiver = new PrintingProcess("python3", [script, path], { cwd: folder, env: {} });
    t.after(async () => {
      await receiver.end("SIGKILL");
      rmSync(folder, { recursive: true });
    });
    const systemd = new Systemd(path, receiver);
    await systemd.heard(/^bound$/m);
    return systemd;
  }

  async heard(pattern: RegExp): Promise<string> {
    const deadline = Date.now() + TIMEOUT_MS;
    for (;;) {
      const [found] = pattern.exec(this.#process.output) ?? [];
      if (found !== undefined) return found;
      if (Date.now() > deadline) throw new Error(`never ${pattern}: ${this.#process.output}`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }
}

test("a server says when it is ready, reloads and stops, itself and not through a helper", {
  skip,
}, async (t) => {
  const systemd = await Systemd.start(t);
  await using server = await ServerProcess.start({ env: { NOTIFY_SOCKET: systemd.path } });
  const { pid } = server;
  await systemd.heard(new RegExp(`^${pid} READY=1$`, "m"));

  const beforeUsec = process.hrtime.bigint() / 1000n;
  server.signal("SIGHUP");
  const reloading = await systemd.heard(new RegExp(`^${pid} RELOADING=1 MONOTONIC_USEC=\\d+$`, "m"));
  assert.ok(BigInt(reloading.split("=").at(-1) ?? 0) >= beforeUsec);
  await systemd.heard(/RELOADING=1.*READY=1/s);

  assert.equal(await server.end("SIGTERM"), 0);
  await systemd.heard(new RegExp(`^${pid} STOPPING=1$`, "m"));
});

test("a rejected configuration also completes the reload", { skip }, async (t) => {
  const systemd = await Systemd.start(t);
  await using server = await ServerProcess.start({ env: { NOTIFY_SOCKET: systemd.path } });
  server.configure("storage {");
  server.signal("SIGHUP");
  await systemd.heard(/READY=1.*RELOADING=1.*READY=1/s);
  await server.printed(/not reloaded/);
});

test("an agent and a proxy tell it too", { skip }, async (t) => {
  const systemd = await Systemd.start(t);
  const folder = mkdtempSync(join(tmpdir(), "coffer-systemd-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const config = join(folder, "proxy.hcl");
  writeFileSync(config, `listener "unix" { address = "${folder}/proxy.sock" }`);
  const launcher = join(import.meta.dirname, "../../../../bin/vault");
  const env = { ...process.env, NOTIFY_SOCKET: systemd.path };
  const proxy = new PrintingProcess(launcher, ["proxy", `-config=${config}`], { env });
  try {
    await systemd.heard(new RegExp(`^${proxy.pid} READY=1$`, "m"));
  } finally {
    assert.equal(await proxy.end("SIGTERM"), 0, proxy.output);
  }
  await systemd.heard(new RegExp(`^${proxy.pid} STOPPING=1$`, "m"));
});

test("an abstract socket is reached, one that is gone is a line in the log", { skip }, async (t) => {
  const systemd = await Systemd.start(t, `@coffer-test-${process.pid}`);
  const logger = new RecordingLogger();
  await new ServiceManager({ environment: { NOTIFY_SOCKET: systemd.path }, logger }).ready();
  await systemd.heard(new RegExp(`^${process.pid} READY=1$`, "m"));
  assert.deepEqual(logger.lines, []);
  await new ServiceManager({ environment: { NOTIFY_SOCKET: "/nowhere/notify" }, logger }).ready();
  assert.deepEqual(logger.messages("warn"), ["could not notify systemd"]);
  await new ServiceManager({ environment: {}, logger }).ready();
  assert.equal(logger.lines.length, 1);
});
