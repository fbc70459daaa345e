// Checks the data directory: it must not hold another program's data, and only the server's user should have
// access. Its content is encrypted, but a user who can write there could restore old data.
import type { FileAccess, FileFacts } from "./file-access.ts";

const MOVE =
  "which Coffer cannot open: set path to an empty directory, then migrate the data with `coffer import`";

/** Detects Vault data, on which the server would seem uninitialized. @returns an error, or `undefined` */
function foreignDataIn(directory: string, files: FileAccess): string | undefined {
  const names = new Set(files.list(directory) ?? []);
  if (names.has("node.json")) return undefined;
  if (names.has("vault.db"))
    return `names a directory with Vault integrated storage data (vault.db), ${MOVE}`;
  // Vault's file storage keeps a record `core/x` in the file `core/_x`.
  const core = names.has("core") ? (files.list(`${directory}/core`) ?? []) : [];
  if (core.some((name) => name.startsWith("_"))) {
    return `names a directory with Vault file storage data (core/${core.find((name) => name.startsWith("_"))}), ${MOVE}`;
  }
  return undefined;
}

export interface DataDirectoryVerdict {
  /** The mode to set before anything is written; `undefined`: no change. */
  readonly tightenTo: number | undefined;
  readonly error: string | undefined;
  readonly warning: string | undefined;
}

const OTHERS_WRITE = 0o002;
/** The setgid bit: new files belong to the directory's group. */
const GROUP_INHERITED = 0o2000;
/** All permissions of the group and of others. */
const MORE_THAN_OWNER = 0o077;
const OWNER_ONLY = 0o700;

const ACCEPTED: DataDirectoryVerdict = { tightenTo: undefined, error: undefined, warning: undefined };

/** A missing directory is accepted: the server creates it with mode 0700. */
export function evaluateDataDirectory(path: string, files: FileAccess): DataDirectoryVerdict {
  const facts = files.facts(path);
  if (facts === undefined) return ACCEPTED;
  if (facts.kind !== "directory") return { ...ACCEPTED, error: "names a file instead of a directory" };
  const foreign = foreignDataIn(path, files);
  if (foreign !== undefined) return { ...ACCEPTED, error: foreign };
  return (facts.mode & MORE_THAN_OWNER) === 0 ? ACCEPTED : evaluateOpen(facts);
}

/** Checks a directory that other users can access. */
function evaluateOpen({ mode: bits, isOwn, isMount }: FileFacts): DataDirectoryVerdict {
  const mode = bits.toString(8).padStart(4, "0");
  if (isOwn) {
    const warning = `names a directory that other users can access (mode ${mode}); their permissions are removed`;
    return { ...ACCEPTED, tightenTo: OWNER_ONLY, warning };
  }
  // The root of a mounted volume belongs to root and may be open to the whole container, as in Kubernetes;
  // directories inside it are closed to others. Elsewhere, another user could replace the data.
  if ((bits & OTHERS_WRITE) !== 0 && !isMount) {
    const advice = "use a subdirectory, or change its owner to the server's user";
    return {
      ...ACCEPTED,
      error: `names a directory that is writable by all users (mode ${mode}); ${advice}`,
    };
  }
  // `fsGroup` gives the volume's root to a group and keeps others' permissions. Users cannot change that.
  if (isMount && (bits & GROUP_INHERITED) !== 0 && (bits & OTHERS_WRITE) === 0) return ACCEPTED;
  return {
    ...ACCEPTED,
    warning: `names a directory that belongs to another user and is accessible to others (mode ${mode})`,
  };
}
