// Reads only the seals of a configuration, such as that of another server.
import { HclError } from "#lib/base/hcl/ast.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { ProblemList } from "#lib/config-reader/config-problem.ts";
import { type EnvironmentVariables, foreignContext } from "#lib/config-reader/read-context.ts";
import { Stanza } from "#lib/config-reader/stanza.ts";
import { unknownKeyAdvisor } from "#lib/config-reader/unknown-key.ts";
import { ALL_STANZAS } from "./all-stanzas.ts";
import { readSeals } from "./seal.ts";
import { TOP_LEVEL } from "./top-level.ts";

export function readSealsOfText(text: string, environment: EnvironmentVariables) {
  const problems = new ProblemList();
  try {
    const tree = parseHcl(text, { source: "seal" });
    const object = { ...tree, items: tree.items.filter(({ keys }) => keys[0].name === "seal") };
    const context = foreignContext(problems, environment, unknownKeyAdvisor(ALL_STANZAS));
    const found = readSeals(new Stanza(TOP_LEVEL, { object, path: "", field: "" }, context));
    const [first] = problems.of("error");
    return { seals: found?.seals ?? [], problem: first && `${first.field}: ${first.reason}` };
  } catch (error) {
    if (!(error instanceof HclError)) throw error;
    return { seals: [], problem: error.message };
  }
}
