// Every path that the server declares.
import { coreDeclarations } from "#apps/server/request/core-declarations.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";

export type Paths = readonly AnyPath<never>[];

export interface DeclaredMount {
  /** The default path, with a trailing slash. */
  readonly path: string;
  readonly type: string;
  readonly paths: Paths;
  /** Only for KV. */
  readonly version?: number;
}

export function declaredMounts(): readonly DeclaredMount[] {
  return [
    ...coreDeclarations(),
    ...ENGINES.map(({ kind, type, paths }) => ({
      path: kind === "auth" ? `auth/${type}/` : `${type}/`,
      type,
      paths,
      ...(type === "kv" && { version: 1 }),
    })),
    { path: "kv/", type: "kv", paths: kvEngine.forOptions?.({ version: "2" }).paths ?? [], version: 2 },
  ];
}

export function systemPaths(): Paths {
  return coreDeclarations().find(({ type }) => type === "system")?.paths ?? [];
}

/** A path that matches the pattern. */
export function examplePath(pattern: string): string {
  return pattern.replaceAll(/:\w+\*/g, "a/b").replaceAll(/:\w+/g, "a");
}
