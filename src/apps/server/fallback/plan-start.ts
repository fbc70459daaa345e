// Decides whether a pod starts with its configuration files or with its saved copy. Pure.
import type { LoadedConfig } from "#config/load-config.ts";
import type { HclObject } from "#lib/base/hcl/ast.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";
import { isSame, withCredentials } from "./config-copy.ts";

export interface Saved {
  readonly copy: HclObject;
  /** A MAC of the omitted credentials. New ones must not go to the addresses of the copy. */
  readonly credentials: string;
  /** A valid configuration with which the previous start failed. */
  readonly failed?: { readonly copy: HclObject; readonly reason: string } | undefined;
  /** Failed starts since the node last served with its files. */
  readonly failures?: number | undefined;
}

export interface StartPlan {
  readonly loaded: LoadedConfig;
  /** Why the copy is used, if it is. */
  readonly reason?: string;
  /** Why the copy is not used, although it is needed. */
  readonly copyFault?: string;
}

export interface CopyReader {
  load(tree: HclObject): LoadedConfig;
  /** The MAC of the tree's credentials. */
  credentialsOf(tree: HclObject): string | undefined;
}

export function planStart(files: LoadedConfig, saved: Saved | undefined, reader: CopyReader): StartPlan {
  const reason = saved && whyNotStart(files, saved);
  if (saved === undefined || reason === undefined) return { loaded: files };
  try {
    const tree = withCredentials(saved.copy, files.tree);
    if (reader.credentialsOf(tree) !== saved.credentials)
      return { loaded: files, copyFault: "its credentials have changed" };
    const copy = reader.load(tree);
    const [error] = copy.errors;
    return error ? { loaded: files, copyFault: formatProblem(error) } : { loaded: copy, reason };
  } catch (error) {
    return { loaded: files, copyFault: (error as Error).message };
  }
}

/** Why a start with these files should use the copy instead, if it should. */
export function whyNotStart({ errors: [error], tree }: LoadedConfig, { failed }: Saved): string | undefined {
  if (error) return formatProblem(error);
  return failed && isSame(failed.copy, tree) ? failed.reason : undefined;
}
