// The operations that two servers both declare in OpenAPI.
import type { ComparedServer } from "./compared-server.ts";
import { get } from "./step.ts";

interface Declared {
  readonly method: string;
  /** Such as `pki/roles/{name}`. */
  readonly template: string;
  /** Of `sudo`, `unauthenticated` and `createSupported`. */
  readonly flags: readonly string[];
}

export interface SharedRoute extends Declared {
  readonly ourFlags: readonly string[];
}

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly required?: boolean }[];
}

export function filled(template: string, name: string): string {
  return template.replaceAll(/\{\w+\}/g, name);
}

export async function sharedRoutes(ours: ComparedServer, theirs: ComparedServer): Promise<SharedRoute[]> {
  const keyOf = ({ method, template }: Declared): string => `${method} ${filled(template, "+")}`;
  const own = new Map((await declaredBy(ours)).map((one) => [keyOf(one), one.flags]));
  return (await declaredBy(theirs)).flatMap((one) => {
    const ourFlags = own.get(keyOf(one));
    return ourFlags ? { ...one, ourFlags } : [];
  });
}

async function declaredBy(server: ComparedServer): Promise<Declared[]> {
  const { text } = await server.ask(get("sys/internal/specs/openapi"));
  const paths: Record<string, Record<string, Operation>> = JSON.parse(text).paths;
  return Object.entries(paths).flatMap(([path, item]) =>
    ["get", "post", "patch", "delete"].flatMap((verb) => {
      const operation = item[verb];
      if (!operation) return [];
      const all: Record<string, unknown> = { ...item, ...operation };
      const flags = ["sudo", "unauthenticated", ...(verb === "post" ? ["createSupported"] : [])].filter(
        (flag) => all[`x-vault-${flag}`],
      );
      const list = operation.parameters?.find(({ name }) => name === "list");
      const methods = [...(list ? ["LIST"] : []), ...(list?.required ? [] : [verb.toUpperCase()])];
      return methods.map((method) => ({ method, template: path.replaceAll(/^\/|\/$/g, ""), flags }));
    }),
  );
}
