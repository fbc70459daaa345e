// The file of an `audit` block. The operator chose its path, so symbolic links are followed. The API never
// follows them: see docs/decisions/host-protection.md.
import fs, { constants } from "node:fs";
import { dirname, isAbsolute, sep } from "node:path";
import { resolveAuditPath } from "../audit-path-policy.ts";
import type { DeviceTarget } from "../device-settings.ts";
import { checkAuditFile, modeProblem } from "./file-device.ts";
import type { AuditFiles } from "./torn-line.ts";

const STANDARD_STREAMS = [
  ["stdout", 1],
  ["stderr", 2],
] as const;
/** Linux has the same limit. */
const MAX_LINKS = 40;

/**
 * Maps a link such as /dev/stderr to the stream that the process already has. Opening it again fails if the
 * stream is a socket, as under systemd, or belongs to another user.
 */
export function declaredTarget(target: DeviceTarget, files: AuditFiles): DeviceTarget | { kind: "stderr" } {
  if (target.kind !== "file") return target;
  try {
    if (!isLink(target.path, files)) return target;
    const { dev, ino } = files.statSync(target.path, { bigint: true });
    for (const [kind, descriptor] of STANDARD_STREAMS) {
      const stream = files.fstatSync(descriptor, { bigint: true });
      if (stream.dev === dev && stream.ino === ino) return { kind };
    }
    return followLinks(target.path, files) === "/dev/null" ? { kind: "discard" } : target;
  } catch {
    // The file device creates a missing target, and reports other errors when it writes.
    return target;
  }
}

/** Like realpath, but the target need not exist, because log rotation moves it. @throws Error */
export function followLinks(path: string, files: AuditFiles): string {
  let real = resolveAuditPath(path, files);
  for (let links = 0; isLink(real, files); links++) {
    if (links === MAX_LINKS) throw new Error("too many levels of symbolic links");
    // Lets the kernel deny another user's link in a directory such as /tmp (fs.protected_symlinks).
    const found = files.statSync(real, { throwIfNoEntry: false });
    if (found?.isFile()) return files.realpathSync.native(real);
    const next = files.readlinkSync(real);
    real = resolveAuditPath(isAbsolute(next) ? next : dirname(real) + sep + next, files);
  }
  return real;
}

function isLink(path: string, files: AuditFiles): boolean {
  return files.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}

/** Why the device could not open its file now. Creates nothing, and changes no content or mode. */
export function declaredFileProblem(declared: DeviceTarget): string | undefined {
  const target = declaredTarget(declared, fs);
  if (target.kind !== "file") return undefined;
  const problem = modeProblem(target);
  if (problem) return problem;
  try {
    const found = fs.statSync(target.path, { throwIfNoEntry: false });
    if (found) {
      // Setting the current mode needs the same permission as changing it.
      checkAuditFile(found, target, () => fs.chmodSync(target.path, found.mode & 0o7777));
      fs.accessSync(target.path, constants.R_OK | constants.W_OK);
    } else {
      let directory = dirname(followLinks(target.path, fs));
      while (!fs.existsSync(directory)) directory = dirname(directory);
      fs.accessSync(directory, constants.W_OK | constants.X_OK);
    }
    return undefined;
  } catch (error) {
    return `cannot open ${target.path}: ${(error as Error).message}`;
  }
}
