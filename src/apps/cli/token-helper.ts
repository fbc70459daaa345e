// Stores the token between commands: in ~/.vault-token, or with a program named in ~/.vault. File access
// is synchronous, because loading node:fs/promises would delay every command.
import { chmodSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { decodeText } from "#lib/base/text-file.ts";
import { setting } from "#lib/client/environment.ts";
import { CliError } from "./cli-error.ts";
import { fileFault } from "./input/text.ts";
import type { Terminal } from "./terminal.ts";

export interface TokenHelper {
  /** Shown in messages. */
  readonly path: string;
  /** @returns `undefined` if none is stored */
  get(): Promise<string | undefined>;
  store(token: string): Promise<void>;
  erase(): Promise<void>;
}

/**
 * @param address from `-address`. A helper may keep one token per server
 * @throws CliError (exit 2) when the configuration file is wrong
 */
export async function openTokenHelper(terminal: Terminal, address?: string): Promise<TokenHelper> {
  const { environment, homeDirectory } = terminal;
  const configPath = setting(environment, "CONFIG_PATH") ?? join(homeDirectory, ".vault");
  const program = await helperProgram(configPath, homeDirectory);
  if (program !== undefined) return new ExternalTokenHelper(program, address);
  const path = setting(environment, "TOKEN_PATH") ?? join(homeDirectory, ".vault-token");
  return new TokenFile(path, (line) => terminal.err(`${line}\n`));
}

async function helperProgram(configPath: string, homeDirectory: string): Promise<string | undefined> {
  const bytes = readOr(configPath, (error) => {
    if (error.code === "ENOENT" || error.code === "EISDIR" || error.code === "ENOTDIR") return undefined;
    throw new CliError(`failed to get token helper: ${configPath}: ${fileFault(error)}`, 2, error);
  });
  const text = bytes && decodeText(bytes);
  if (text === undefined || text.trim() === "") return undefined;
  const helper = await readHelperConfig(text, configPath);
  if (helper === undefined || helper === "") return undefined;
  return helper.startsWith("~/") ? join(homeDirectory, helper.slice(2)) : resolve(helper);
}

function readOr<T>(path: string, onError: (error: NodeJS.ErrnoException) => T): Uint8Array | T {
  try {
    return readFileSync(path);
  } catch (error) {
    return onError(error as NodeJS.ErrnoException);
  }
}

/** Stores the token in a file that only its owner can read. */
class TokenFile implements TokenHelper {
  readonly path: string;
  readonly #warn: (line: string) => void;

  constructor(path: string, warn: (line: string) => void) {
    this.path = path;
    this.#warn = warn;
  }

  async get(): Promise<string | undefined> {
    const bytes = readOr(this.path, (error) => {
      if (error.code === "ENOENT") return new Uint8Array();
      throw new CliError(`failed to read the token file ${this.path}: ${fileFault(error)}`, 2, error);
    });
    // The file may have been written manually, for example with PowerShell.
    const text = decodeText(bytes) ?? new TextDecoder().decode(bytes);
    if (text.trim() === "") return undefined;
    this.#warnWhenOthersMayRead();
    return text.trim();
  }

  async store(token: string): Promise<void> {
    const { randomBase62 } = await import("#lib/crypto/random-text.ts");
    const temporary = `${this.path}.${randomBase62(12)}`;
    try {
      writeFileSync(temporary, token, { flag: "wx", mode: 0o600, flush: true });
      renameSync(temporary, this.path);
    } catch (error) {
      rmSync(temporary, { force: true });
      throw error;
    }
    // The umask may have removed more permissions than necessary.
    chmodSync(this.path, 0o600);
  }

  async erase(): Promise<void> {
    rmSync(this.path, { force: true });
  }

  #warnWhenOthersMayRead(): void {
    const { mode } = statSync(this.path);
    if ((mode & 0o077) === 0) return;
    const octal = (mode & 0o777).toString(8).padStart(4, "0");
    this.#warn(
      `WARNING! The token file ${this.path} has mode ${octal}: others on this machine may read it (use chmod 600 to restrict it).`,
    );
  }
}

const MAX_RESPONSE_BYTES = 1024 * 1024;

/** A program that is called with `get`, `store` or `erase`; the token goes over its stdin and stdout. */
class ExternalTokenHelper implements TokenHelper {
  readonly path: string;
  readonly #environment: NodeJS.ProcessEnv;

  /** @param path of the program; not a shell command */
  constructor(path: string, address: string | undefined) {
    this.path = path;
    this.#environment = { ...process.env, ...(address && { VAULT_ADDR: address, BAO_ADDR: address }) };
  }

  async get(): Promise<string | undefined> {
    const token = (await this.#run("get", "")).trim();
    return token === "" ? undefined : token;
  }

  async store(token: string): Promise<void> {
    await this.#run("store", token);
  }

  async erase(): Promise<void> {
    await this.#run("erase", "");
  }

  async #run(operation: string, input: string): Promise<string> {
    const { execFile } = await import("node:child_process");
    return await new Promise((resolve, reject) => {
      const child = execFile(
        this.path,
        [operation],
        { maxBuffer: MAX_RESPONSE_BYTES, env: this.#environment },
        (error, stdout, stderr) => {
          if (error === null) resolve(stdout);
          else
            reject(
              new CliError(
                `the token helper ${this.path} ${operation} failed: ${stderr.trim() || error.message}`,
                2,
              ),
            );
        },
      );
      // A helper that does not read its input closes it early.
      child.stdin?.on("error", () => undefined);
      child.stdin?.end(input);
    });
  }
}

/** @throws CliError (exit 2) for any setting except `token_helper`: the file may belong to another program */
async function readHelperConfig(text: string, path: string): Promise<string | undefined> {
  const [{ HclError }, { HclReader }, { parseHcl }] = await Promise.all([
    import("#lib/base/hcl/ast.ts"),
    import("#lib/base/hcl/hcl-block.ts"),
    import("#lib/base/hcl/parse-hcl.ts"),
  ]);
  try {
    const reader = new HclReader(parseHcl(text, { source: path }));
    const helper = reader.text("token_helper");
    const [unread] = reader.unread();
    if (unread !== undefined)
      throw new HclError("value", unread.keys[0].position, `invalid key "${unread.keys[0].name}"`);
    return helper;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new CliError(
      `failed to get token helper: error parsing config file at "${path}": ${reason}; ensure that the file is valid: other programs are known to use the same name`,
      2,
      error,
    );
  }
}
