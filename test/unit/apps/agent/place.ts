// A temporary directory and a fake server for agents that run in the test's process.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Agent } from "#apps/agent/agent.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { FakeSecrets } from "#test/fakes/fake-vault-of-secrets.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

export class Place implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
  readonly secrets: FakeSecrets;
  readonly log = recordingLogger();
  readonly vault: FakeVault;
  readonly #agents: Agent[] = [];
  /** After which secrets are read again. */
  interval = "1s";
  templateConfig = "";

  constructor(vault: FakeVault, secrets: FakeSecrets) {
    this.vault = vault;
    this.secrets = secrets;
    writeFileSync(join(this.folder, "password"), "correct-horse\n");
  }

  static async open(): Promise<Place> {
    const secrets = new FakeSecrets();
    return new Place(await FakeVault.start(secrets.handle), secrets);
  }

  settings(more: string, login = "") {
    return agentSettings(
      this.folder,
      `vault { address = "${this.vault.address}" }
       auto_auth {
         method "userpass" {
           ${login}
           config { username = "app" password_file_path = "${this.folder}/password" }
         }
         sink "file" { config { path = "${this.folder}/token" } }
       }
       template_config { static_secret_render_interval = "${this.interval}" ${this.templateConfig} }
       ${more}`,
    );
  }

  agent(more: string, login = ""): Agent {
    const agent = new Agent(this.settings(more, login), this.log);
    this.#agents.push(agent);
    return agent;
  }

  template(name: string, contents: string, script?: string): string {
    const exec = script ? `exec { command = ["/bin/sh", "-c", "cd ${this.folder}; ${script}"] }` : "";
    const destination = `destination = "${this.folder}/${name}"`;
    return `template { ${destination} contents = ${JSON.stringify(contents)} ${exec} }\n`;
  }

  read(name: string): string | undefined {
    const path = join(this.folder, name);
    return existsSync(path) ? readFileSync(path, "utf8") : undefined;
  }

  async holds(name: string, text: string): Promise<void> {
    await until(`${name} holds ${text}`, () => this.read(name) === text || undefined);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // After a failed assertion, a running agent would keep the process alive.
    await Promise.allSettled(this.#agents.map((agent) => agent.stop("SIGTERM")));
    await this.vault[Symbol.asyncDispose]();
    rmSync(this.folder, { recursive: true });
  }
}
