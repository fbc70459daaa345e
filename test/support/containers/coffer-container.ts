// The image under test as a container of testcontainers, with the few things that its builder does not offer.
import { text } from "node:stream/consumers";
import type { TestContext } from "node:test";
import {
  GenericContainer,
  getContainerRuntimeClient,
  type StartedTestContainer,
  StartupCheckStrategy,
  type StartupStatus,
  Wait,
} from "testcontainers";

export const IMAGE = process.env.COFFER_IMAGE ?? "coffer:test";
/** Environment of commands inside a server for development. */
export const IN_CONTAINER = { VAULT_ADDR: "http://127.0.0.1:8200", VAULT_TOKEN: "root" };
const START_MS = 60_000;
const UNSEALED = 0;

export interface Outcome {
  readonly exitCode: number;
  /** Both streams. */
  readonly output: string;
}

export class CofferContainer extends GenericContainer {
  constructor(image = IMAGE) {
    super(image);
    this.withStartupTimeout(START_MS);
  }

  /** `withExposedPorts` alone would publish it on every interface. */
  withLoopbackPort(port: number): this {
    this.withExposedPorts(port);
    this.hostConfig.PortBindings[`${port}/tcp`] = [{ HostIp: "127.0.0.1", HostPort: "0" }];
    return this;
  }

  withReadOnlyRoot(): this {
    this.hostConfig.ReadonlyRootfs = true;
    return this;
  }

  /** Starts it, waits until `vault status` ends with the code (0: unsealed, 2: sealed), and removes it with the test. */
  async serving(t: TestContext, { status = UNSEALED, address = IN_CONTAINER.VAULT_ADDR } = {}) {
    const look = `vault status -tls-skip-verify -address=${address}; [ $? -eq ${status} ]`;
    this.withWaitStrategy(Wait.forSuccessfulCommand(look));
    const started = await this.start();
    t.after(() => remove(started.getId()));
    return started;
  }

  /** Runs it to its end, whatever its exit code. */
  async outcome(): Promise<Outcome> {
    const started = await this.withWaitStrategy(new Ended()).start();
    try {
      return await endOf(started);
    } finally {
      await remove(started.getId());
    }
  }
}

class Ended extends StartupCheckStrategy {
  override async checkStartupState(docker: Docker, id: string): Promise<StartupStatus> {
    const { State } = await docker.getContainer(id).inspect();
    return State.Running || State.Status === "created" ? "PENDING" : "SUCCESS";
  }
}

type Docker = Parameters<StartupCheckStrategy["checkStartupState"]>[0];

export async function engineClient(): Promise<Docker> {
  return (await getContainerRuntimeClient()).container.dockerode;
}

/** Waits for its end. */
export async function endOf(container: StartedTestContainer): Promise<Outcome> {
  const { StatusCode } = await (await engineClient()).getContainer(container.getId()).wait();
  return { exitCode: StatusCode, output: await text(await container.logs()) };
}

async function remove(id: string): Promise<void> {
  await (await engineClient()).getContainer(id).remove({ force: true, v: true });
}

/** @returns what the command printed, trimmed. @throws Error with that when it fails */
export async function execIn(
  container: StartedTestContainer,
  command: readonly string[],
  env: Record<string, string> = IN_CONTAINER,
): Promise<string> {
  const { exitCode, output, stdout } = await container.exec([...command], { env });
  if (exitCode !== 0) throw new Error(`${command.join(" ")} ended with ${exitCode}: ${output}`);
  return stdout.trim();
}
