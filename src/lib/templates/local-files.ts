// Access to local files for `file` and `writeToFile`.
import fs, {
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { ownerIds } from "#lib/base/id-table.ts";
import { makeDirectories } from "#lib/base/make-directories.ts";
import { FunctionError } from "./function-error.ts";
import type { FileOptions, TemplateFiles } from "./ports.ts";
import { toBytes } from "./text/byte-text.ts";

/** Larger than any configuration file. */
const MAX_FILE_BYTES = 16 * 1024 * 1024;

export class LocalFiles implements TemplateFiles {
  readonly #folder: string;
  readonly #sandbox: string | undefined;

  /** @param folder the base of relative paths. @param sandbox the only directory that `file` may read */
  constructor(folder: string, sandbox?: string) {
    this.#folder = folder;
    this.#sandbox = sandbox;
  }

  read(path: string): Uint8Array {
    const file = this.#readable(resolve(this.#folder, path));
    const { size } = statSync(file);
    if (size > MAX_FILE_BYTES) throw pathError(path, `is larger than ${MAX_FILE_BYTES} bytes`);
    return readFileSync(file);
  }

  /** Resolves links before checking whether the file is in the sandbox. */
  #readable(file: string): string {
    if (this.#sandbox === undefined) return file;
    const real = realpathSync(file);
    const inside = relative(realpathSync(this.#sandbox), real);
    if (inside === ".." || inside.startsWith("../")) throw pathError(`'${file}'`, "is outside of sandbox");
    return real;
  }

  /** Creates missing directories. Never writes through links. */
  write(path: string, content: Uint8Array, options: FileOptions): void {
    const file = resolve(this.#folder, path);
    const folder = dirname(file);
    makeDirectories(fs, folder);
    if (lstatSync(folder).isSymbolicLink())
      throw pathError(path, "is in a directory that is a symbolic link");
    const { uid, gid } = ownerOf(options);
    const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW | constants.O_APPEND;
    const descriptor = openSync(file, flags, 0o600);
    try {
      // Before the content, so that an existing file's wider permissions never apply to it.
      if (uid !== undefined || gid !== undefined) {
        fchownSync(descriptor, uid ?? process.getuid?.() ?? 0, gid ?? process.getgid?.() ?? 0);
      }
      fchmodSync(descriptor, options.permissions);
      if (!options.appends && fstatSync(descriptor).isFile()) ftruncateSync(descriptor);
      writeFileSync(descriptor, content);
    } finally {
      closeSync(descriptor);
    }
  }
}

function pathError(path: string, problem: string): FunctionError {
  return new FunctionError(toBytes(`${path} ${problem}`), `the file ${problem}`);
}

function ownerOf(options: FileOptions): ReturnType<typeof ownerIds> {
  try {
    return ownerIds(options, (table) => readFileSync(table, "utf8"));
  } catch (error) {
    throw new FunctionError(toBytes((error as Error).message), "unknown user or group");
  }
}
