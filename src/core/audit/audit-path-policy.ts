// Allowed locations of audit files that are enabled through the API. A client who may enable a device chooses
// a file that the server writes, including text from the client. This has allowed remote code execution
// (CVE-2025-6000, CVE-2025-54997). See docs/decisions/host-protection.md.
import { basename, dirname, join, resolve, sep } from "node:path";
import { VaultError } from "#lib/base/vault-error.ts";
import type { AuditFiles } from "./devices/torn-line.ts";

export interface AuditPathRulesOptions {
  /** The server's own files: data, programs, plugins. */
  forbidden: readonly string[];
  /** Directories from which the server reads every *.hcl and *.json. Other files are allowed there. */
  configuration?: readonly string[];
  /** If set, audit files must be below one of these. */
  allowed?: readonly string[];
  files: AuditFiles;
}

/** Directories whose files the system reads or runs. There, a new file is dangerous with any mode. */
const SYSTEM = [
  ...["/bin", "/boot", "/dev", "/etc", "/lib", "/lib32", "/lib64", "/proc", "/sbin", "/sys", "/usr"],
  ...["/run", "/var/run", "/var/spool"],
  ...["/System", "/Library", "/Applications"],
];
const ENTRY_START = '{"time":"';
/** Vault 1.16 and later sort the fields. Recognized so that a migrated server can continue Vault's log. */
const VAULTS_ENTRY =
  /^\{"(?:error":"[^\n]*"request":\{"|auth":\{"(?:accessor|client_token|display_name|entity_id|policies|policy_results)"|request":\{"(?:client_id|client_token|data|headers|id)")/;
const HEAD_BYTES = 4096;

export class AuditPathRules {
  readonly #options: AuditPathRulesOptions;

  constructor(options: AuditPathRulesOptions) {
    this.#options = options;
  }

  /** @returns the path without symbolic links. @throws VaultError that names the broken rule */
  admit(path: string, prefix: string): string {
    const real = resolveAuditPath(path, this.#options.files);
    if (real.split(sep).some((segment) => segment.startsWith("."))) {
      throw rejection("it must not be a hidden file, or in a hidden directory");
    }
    this.#checkLocation(real);
    this.#checkFile(real, prefix);
    return real;
  }

  #checkLocation(real: string): void {
    const { forbidden, configuration = [], allowed } = this.#options;
    const isRead = (folder: string) => realPath(resolve(folder), this.#options.files) === dirname(real);
    if (/\.(?:hcl|json)$/.test(real) && configuration.some(isRead)) {
      throw rejection("it must not be a file that the server reads as its configuration");
    }
    if (SYSTEM.some((directory) => this.#isInside(real, directory))) {
      throw rejection("it must not be in a directory of the operating system");
    }
    if (forbidden.some((directory) => this.#isInside(real, directory))) {
      throw rejection("it must not be in a directory that the server reads: data, binaries, plugins");
    }
    if (allowed && !allowed.some((directory) => this.#isInside(real, directory))) {
      throw rejection("it must be in one of the directories that the configuration allows for audit files");
    }
  }

  #isInside(real: string, directory: string): boolean {
    const realDirectory = realPath(resolve(directory), this.#options.files);
    return real === realDirectory || real.startsWith(realDirectory + sep);
  }

  /** Allows appending only to empty files and audit logs. */
  #checkFile(real: string, prefix: string): void {
    const { files } = this.#options;
    const found = files.lstatSync(real, { throwIfNoEntry: false });
    if (!found) return;
    if (found.isSymbolicLink()) throw rejection("it must not be a symbolic link");
    if (!found.isFile()) throw rejection("it must be a regular file");
    if (found.size > 0 && !this.#isAuditLog(real, prefix)) {
      throw rejection("the file already exists, and is not an audit log with this format and prefix");
    }
  }

  #isAuditLog(real: string, prefix: string): boolean {
    const { files } = this.#options;
    const head = Buffer.alloc(HEAD_BYTES);
    const descriptor = files.openSync(real, "r");
    try {
      const length = files.readSync(descriptor, head, 0, head.length, 0);
      return beginsLikeEntries(head.toString("latin1", 0, length), prefix);
    } finally {
      files.closeSync(descriptor);
    }
  }
}

/** A first line that was cut short or blanked by a power loss still counts. */
function beginsLikeEntries(head: string, prefix: string): boolean {
  const [first = ""] = head.trimStart().split("\n", 1);
  const start = prefix + ENTRY_START;
  if (first.startsWith(start) || start.startsWith(first)) return true;
  return first.startsWith(prefix) && VAULTS_ENTRY.test(first.slice(prefix.length));
}

/** The path with symbolic links of its directories resolved; the file itself is not followed. */
export function resolveAuditPath(path: string, files: AuditFiles): string {
  const absolute = resolve(path);
  return join(realPath(dirname(absolute), files), basename(absolute));
}

/** Like realpath, also for paths that do not exist yet. */
function realPath(path: string, files: AuditFiles): string {
  try {
    return files.realpathSync.native(path);
  } catch {
    const parent = dirname(path);
    return parent === path ? path : join(realPath(parent, files), basename(path));
  }
}

function rejection(rule: string): VaultError {
  return new VaultError("invalid_request", `file_path is not allowed: ${rule}`);
}
