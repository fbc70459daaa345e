// Every field that a request can write: of all engines, auth methods and the server's own paths, as they are declared.
import { systemPaths } from "#apps/server/request/system-paths.ts";
import { identityEngine } from "#core/identity/identity-engine.ts";
import { tokenEngine } from "#core/tokens/tokens.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";
import { aCore } from "#test/core-harness/a-core.ts";

export interface WrittenField {
  /** As in a policy: `auth/ldap`. */
  readonly mount: string;
  readonly path: string;
  readonly name: string;
  readonly field: Field<unknown>;
}

/** Takes the place of whatever the core's own paths are made with: declarations use none of it. */
const nothing: never = new Proxy(() => {}, {
  get: (_, name) => (name === Symbol.iterator ? () => [].values() : nothing),
  apply: () => nothing,
}) as never;

/** What every server has, by mount. Only for looking at. */
export async function ownPaths(): Promise<Readonly<Record<string, readonly AnyPath<never>[]>>> {
  const { tokens } = (await aCore()).thread;
  return {
    "auth/token": tokenEngine(tokens).paths,
    identity: identityEngine(nothing).paths,
    sys: systemPaths(nothing, nothing),
  };
}

export function writtenFields(): Promise<WrittenField[]> {
  return declaredFields(({ operations }) => Boolean(operations.update?.writes || operations.patch?.writes));
}

export async function declaredFields(isWanted: (path: AnyPath<never>) => boolean): Promise<WrittenField[]> {
  const fieldsOf = (mount: string, paths: readonly AnyPath<never>[]) =>
    fieldsIn(mount, paths.filter(isWanted));
  const { sys = [], ...own } = await ownPaths();
  return [
    ...ENGINES.flatMap(({ kind, type, paths }) => fieldsOf(kind === "auth" ? `auth/${type}` : type, paths)),
    ...Object.entries(own).flatMap(([mount, paths]) => fieldsOf(mount, paths)),
    ...fieldsOf("kv", kvEngine.forOptions?.({ version: "2" }).paths ?? []),
    ...fieldsOf("sys", sys),
  ];
}

function fieldsIn(mount: string, paths: readonly AnyPath<never>[]): WrittenField[] {
  return paths.flatMap(({ pattern, fields }) => {
    const path = pattern.replaceAll(/:\w+\*/g, "*").replaceAll(/:\w+/g, "+");
    const declared = Object.entries<Field<unknown>>(fields);
    return declared.map(([name, field]) => ({ mount, path, name, field }));
  });
}
