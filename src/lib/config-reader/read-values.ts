// Reads the keys of a block from values that do not come from a file of this server.
import type { HclItem } from "#lib/base/hcl/ast.ts";
import { ProblemList } from "./config-problem.ts";
import type { StanzaShape } from "./key-table.ts";
import { type EnvironmentVariables, foreignContext } from "./read-context.ts";
import { Stanza } from "./stanza.ts";

/** Keys that are unknown here are ignored. @throws Error that names the value */
export function readValues<Key extends string, T>(
  shape: StanzaShape<Key>,
  { values, environment }: { values: Readonly<Record<string, string>>; environment: EnvironmentVariables },
  read: (stanza: Stanza<Key>) => T,
): T {
  const position = { source: "", line: 1, column: 1 };
  const items = Object.entries(values).map(
    ([name, value]): HclItem => ({
      keys: [{ name, position }],
      value: { kind: "string", value, position },
      assigned: true,
    }),
  );
  const problems = new ProblemList();
  const context = foreignContext(problems, environment);
  const object = { kind: "object", items, position } as const;
  const found = read(new Stanza(shape, { object, path: "", field: "" }, context));
  const [first] = problems.of("error");
  if (first) throw new Error(`${first.field} ${first.reason}`);
  return found;
}
