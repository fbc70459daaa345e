// A compose file, started by testcontainers as its user would start it.
import { spawnSync } from "node:child_process";
import { dirname } from "node:path";
import {
  DockerComposeEnvironment,
  type StartedDockerComposeEnvironment,
  type StartedTestContainer,
} from "testcontainers";

const START_MS = 180_000;
/** The plugin of docker, else the program that came before it. */
const hasPlugin = succeeds("docker", "compose", "version");

/** Why its tests are skipped, or false. @throws Error in the gate, which needs compose */
export function composeIsMissing(): string | false {
  if (hasPlugin || succeeds("docker-compose", "version")) return false;
  if (process.env.COFFER_CI) throw new Error("docker compose is missing: CI needs it");
  return "docker compose is not on this machine";
}

export interface ComposeOptions {
  readonly project: string;
  readonly environment?: Record<string, string>;
}

export class Compose implements AsyncDisposable {
  readonly #started: StartedDockerComposeEnvironment;
  readonly #project: string;

  private constructor(started: StartedDockerComposeEnvironment, project: string) {
    this.#started = started;
    this.#project = project;
  }

  /** Up, and healthy where the file says what that is. */
  static async up(file: string, { project, environment = {} }: ComposeOptions): Promise<Compose> {
    const compose = new DockerComposeEnvironment(dirname(file), file)
      .withProjectName(project)
      .withEnvironment(environment)
      .withStartupTimeout(START_MS);
    if (!hasPlugin) compose.withClientOptions({ executable: { standalone: true } });
    return new Compose(await compose.up(), project);
  }

  /** The first container of a service. */
  service(name: string): StartedTestContainer {
    return this.#started.getContainer(hasPlugin ? `${name}-1` : `${this.#project}_${name}_1`);
  }

  /** With its volumes. */
  async [Symbol.asyncDispose](): Promise<void> {
    // HAProxy as a container's first process ignores SIGTERM.
    await this.#started.down({ removeVolumes: true, timeout: 1000 });
  }
}

function succeeds(command: string, ...args: readonly string[]): boolean {
  return spawnSync(command, args).status === 0;
}
