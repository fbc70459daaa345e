// Paths with any declaration, whose handlers only say that they have run.
import { type AnyEngine, defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, reads } from "#sdk/logical/path.ts";

export const SERVED = reads(() => ({ data: { keys: ["served"] } }));

/** @param declared by pattern. Each path has the field `name`, and serves reads, lists, updates and deletes. */
export function probePaths(declared: Record<string, Partial<AnyPath<unknown>>>): AnyPath<unknown>[] {
  return Object.entries(declared).map(([pattern, traits]) => ({
    pattern,
    summary: "A probe.",
    fields: { name: text("A name.") },
    operations: { read: SERVED, list: SERVED, update: SERVED, delete: SERVED },
    ...traits,
  }));
}

export function probeEngine(type: string, declared: Parameters<typeof probePaths>[0]): AnyEngine {
  return defineEngine({ type, kind: "secret", open: () => null, paths: probePaths(declared) });
}
