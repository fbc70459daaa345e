// Normalizes paths, which may be given with or without slashes at the ends.
import { withoutSlashes } from "#lib/base/slashes.ts";

export function cleanPath(path: string): string {
  return withoutSlashes(path.trim());
}

/** The path of a mount, with a trailing slash only. */
export function mountPath(path: string): string {
  return `${cleanPath(path)}/`;
}
