// A reader of docs/kubernetes/eks.md, with one shell and a copy of the guide's files.
import assert from "node:assert/strict";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { ROOT, run } from "#test/kubernetes/node/chart-release.ts";
import { blocksOf } from "#test/kubernetes/node/chart-tutorial.ts";
import { ROTATION_SECONDS } from "./watched-application.ts";

const TERRAFORM_HOME = join(homedir(), ".cache/coffer-tests/terraform");
export const TERRAFORM = join(TERRAFORM_HOME, "bin/terraform");
/** The guide's `sh` blocks, in order. The first needs an AWS account. */
const STEPS = [
  ...["account", "prepare", "install", "connect", "configure", "start", "back up"],
  ...["upgrade", "change the password", "restore"],
] as const;
const TEXT = readFileSync(join(ROOT, "docs/kubernetes/eks.md"), "utf8");

export class EksGuide {
  readonly #directory: string;
  readonly #blocks = blocksOf("eks.md");

  /** @param checkout with the chart and the CLI @param setup shell commands that come first */
  constructor(directory: string, checkout: string, setup: string) {
    this.#directory = directory;
    assert.equal(this.#blocks.length, STEPS.length, "the guide has other blocks");
    const filter = (path: string): boolean => !/\/\.terraform|\.tfstate/.test(path);
    cpSync(join(ROOT, "deploy/helm/eks"), join(directory, "deploy/helm/eks"), { recursive: true, filter });
    this.edit("values.yaml", /^server:$/m, "$&\n  spread: preferred");
    symlinkSync(join(checkout, "deploy/helm/coffer"), join(directory, "deploy/helm/coffer"));
    const mirror = `filesystem_mirror { path = "${join(TERRAFORM_HOME, "plugins")}" }`;
    this.write(".terraformrc", `provider_installation {\n${mirror}\n}\n`);
    // The periods are shorter, so that the key and the agent's token expire during the run.
    this.write(
      "shell-state",
      `export PATH='${[join(checkout, "bin"), join(TERRAFORM_HOME, "bin")].join(delimiter)}${delimiter}'"$PATH"
export HOME='${directory}' TF_CLI_CONFIG_FILE='${directory}/.terraformrc' CHECKPOINT_DISABLE=1 TF_CLI_ARGS=-no-color
export TF_VAR_key_rotation_seconds=${ROTATION_SECONDS} TF_VAR_token_period_seconds=60
${setup}`,
    );
  }

  async follow(step: (typeof STEPS)[number]): Promise<void> {
    await this.#blocks[STEPS.indexOf(step)]?.run(this.#directory, (script) => this.#inShell(script));
  }

  /** @returns what the commands printed @throws Error with that */
  type(script: string): Promise<string> {
    return run(this.#inShell(script), this.#directory);
  }

  /** The guide's SQL statements that begin with the words, with the password of its file. */
  statements(start: RegExp): string[] {
    const found = TEXT.match(new RegExp(`(?<=^|\`)(${start.source})[^;\`\n]*`, "gm")) ?? [];
    assert.ok(found.length > 0, `the guide has no ${start}`);
    return found.map((statement) => statement.replace("'PASSWORD'", `'${this.read("mysql-password")}'`));
  }

  read(file: string): string {
    return readFileSync(join(this.#directory, file), "utf8");
  }

  write(file: string, content: string): void {
    writeFileSync(join(this.#directory, file), content);
  }

  /** @param file beside the guide's values @returns a function that undoes the change */
  edit(file: string, from: string | RegExp, to: string): () => void {
    const path = join("deploy/helm/eks", file);
    const before = this.read(path);
    assert.notEqual(before.replace(from, to), before, `${file} has no ${from}`);
    this.write(path, before.replace(from, to));
    return () => this.write(path, before);
  }

  /** Keeps variables and functions for the next script. A port forward outlives it, and must not hold a pipe. */
  #inShell(script: string): string {
    this.write("typed", `. ./shell-state\n${script}\n{ export -p; declare -f; } > shell-state`);
    return `unset NODE_TLS_REJECT_UNAUTHORIZED
rm -f printed
bash -e typed > printed 2>&1 < /dev/null || { cat typed printed >&2; exit 1; }
cat printed`;
  }
}
