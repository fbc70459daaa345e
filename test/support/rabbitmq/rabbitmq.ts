// Debian's RabbitMQ with its management API as a process of the test, on loopback, with its data in a folder that goes with it.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "../server/free-port.ts";
import { PrintingProcess } from "../server/printing-process.ts";
import { until } from "../until.ts";

/** The wrappers in the PATH change the user, which these do not need. */
const PROGRAMS = "/usr/lib/rabbitmq/bin";
const PROGRAM = join(PROGRAMS, "rabbitmq-server");
const ON_LOOPBACK = "-kernel inet_dist_use_interface {127,0,0,1}";

const START_MS = 120_000;

/** For node:test: false, or why the test is skipped. */
export function rabbitMqMissing(): string | false {
  const isHere = existsSync(PROGRAM);
  if (!isHere && process.env.COFFER_CI) throw new Error("rabbitmq-server is missing: CI needs it");
  return isHere ? false : "rabbitmq-server is not on this machine";
}

export class RabbitMq implements AsyncDisposable {
  readonly url: string;
  /** For `rabbitmqctl`. */
  readonly commandEnv: Readonly<Record<string, string>>;
  readonly #folder: string;
  readonly #process: PrintingProcess;
  /** The register of Erlang's nodes. Otherwise the server starts one that stays behind. */
  readonly #register: PrintingProcess;

  private constructor(folder: string, port: number) {
    this.#folder = folder;
    this.url = `http://127.0.0.1:${port}`;
    const [amqp, register] = [port + 1, port + 2];
    const settings = [
      `listeners.tcp.1 = 127.0.0.1:${amqp}`,
      "management.tcp.ip = 127.0.0.1",
      `management.tcp.port = ${port}`,
    ];
    writeFileSync(join(folder, "rabbitmq.conf"), `${settings.join("\n")}\n`);
    writeFileSync(join(folder, "plugins"), "[rabbitmq_management].\n");
    this.#register = new PrintingProcess("epmd", ["-port", String(register), "-address", "127.0.0.1"]);
    const shared = {
      HOME: folder,
      RABBITMQ_NODENAME: `coffer-${port}@localhost`,
      ERL_EPMD_PORT: String(register),
    };
    this.commandEnv = {
      ...shared,
      PATH: `${PROGRAMS}:${process.env.PATH}`,
      RABBITMQ_CTL_ERL_ARGS: ON_LOOPBACK,
    };
    this.#process = new PrintingProcess(PROGRAM, [], {
      isGroup: true,
      env: {
        ...shared,
        RABBITMQ_MNESIA_BASE: join(folder, "data"),
        RABBITMQ_LOG_BASE: join(folder, "log"),
        RABBITMQ_CONFIG_FILE: join(folder, "rabbitmq.conf"),
        RABBITMQ_ENABLED_PLUGINS_FILE: join(folder, "plugins"),
        ERL_EPMD_ADDRESS: "127.0.0.1",
        RABBITMQ_DIST_PORT: String(port + 3),
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: `+S 1:1 ${ON_LOOPBACK}`,
      },
    });
  }

  static async start(): Promise<RabbitMq> {
    const server = new RabbitMq(mkdtempSync(join(tmpdir(), "coffer-rabbitmq-")), await freePort());
    const responses = async () => {
      if (server.#process.hasEnded) throw new Error(server.#process.output);
      return (await server.get("whoami")) !== undefined || undefined;
    };
    try {
      await until("RabbitMQ answers", responses, START_MS);
      return server;
    } catch (error) {
      await server[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Asks the management API, as the administrator unless `login` says otherwise. @returns `undefined` for a rejection */
  async get(path: string, login = { username: "guest", password: "guest" }): Promise<unknown> {
    const authorization = `Basic ${btoa(`${login.username}:${login.password}`)}`;
    const response = await fetch(`${this.url}/api/${path}`, { headers: { authorization } });
    return response.ok ? await response.json() : undefined;
  }

  async users(): Promise<string[]> {
    return ((await this.get("users")) as { name: string }[]).map(({ name }) => name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGKILL");
    await this.#register.end("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
