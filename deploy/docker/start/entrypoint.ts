// The first program of a container: finds out what is wanted and becomes it.
import { accessSync, constants, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import {
  CONFIG_FOLDER,
  startsServer,
  withAddresses,
  withProgram,
  withSettings,
} from "./container-command.ts";

const OWNER_ONLY = { mode: 0o600 };

const environment = withAddresses(process.env);
// An earlier Helm chart asks for the check with this variable alone.
let words = withProgram(
  environment.COFFER_CONFIG_CHECK ? ["kubernetes", "check-config"] : process.argv.slice(2),
);
if (startsServer(words)) {
  const localConfig = environment.VAULT_LOCAL_CONFIG ? keep(environment.VAULT_LOCAL_CONFIG) : undefined;
  words = withSettings(words, { environment, localConfig, isFolderEmpty: isEmpty(CONFIG_FOLDER) });
}
const [command = ""] = words;
const program = command.includes("/") ? command : find(command);
if (program === undefined) reject(`${command}: not found`, 127);
process.execve?.(program, words, environment);

/** @returns the file, where the folder with the other settings could not take it */
function keep(text: string): string | undefined {
  try {
    writeFileSync(join(CONFIG_FOLDER, "local.json"), text, OWNER_ONLY);
    return undefined;
  } catch {
    // With a read-only root there is only the temporary folder.
  }
  try {
    const file = join(mkdtempSync(join(tmpdir(), "coffer-")), "local.json");
    writeFileSync(file, text, OWNER_ONLY);
    return file;
  } catch {
    reject(
      `VAULT_LOCAL_CONFIG can be kept neither in ${CONFIG_FOLDER} nor in /tmp: mount one of them (docker run --tmpfs /tmp)`,
      1,
    );
  }
}

function isEmpty(folder: string): boolean {
  try {
    return readdirSync(folder).length === 0;
  } catch {
    return true;
  }
}

function find(name: string): string | undefined {
  return (process.env.PATH ?? "")
    .split(delimiter)
    .map((folder) => join(folder, name))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return true;
      } catch {
        return false;
      }
    });
}

function reject(text: string, exitCode: number): never {
  process.stderr.write(`${text}\n`);
  process.exit(exitCode);
}
