// Reads only the seals of a configuration, such as that of another server.
import { HclError, type HclItem } from "#lib/base/hcl/ast.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { ProblemList } from "#lib/config-reader/config-problem.ts";
import { type EnvironmentVariables, foreignContext, sameSetting } from "#lib/config-reader/read-context.ts";
import { Stanza } from "#lib/config-reader/stanza.ts";
import { unknownKeyAdvisor } from "#lib/config-reader/unknown-key.ts";
import { ALL_STANZAS } from "./all-stanzas.ts";
import { readSeals } from "./seal.ts";
import { TOP_LEVEL } from "./top-level.ts";

/** @param foreign set if the text belongs to another server */
export function readSealsOfText(
  text: string,
  environment: EnvironmentVariables,
  foreign?: { readonly prefersFile: boolean },
) {
  const problems = new ProblemList();
  const context = { ...foreignContext(problems, environment, unknownKeyAdvisor(ALL_STANZAS)), ...foreign };
  const { settings } = context;
  try {
    const tree = parseHcl(text, { source: "seal" });
    const items = foreign ? tree.items.map(withSealName) : tree.items;
    const object = { ...tree, items: items.filter(({ keys }) => keys[0].name === "seal") };
    const found = readSeals(new Stanza(TOP_LEVEL, { object, path: "", field: "" }, context));
    const [first] = problems.of("error");
    return { seals: found?.seals ?? [], settings, problem: first && `${first.field}: ${first.reason}` };
  } catch (error) {
    if (!(error instanceof HclError)) throw error;
    return { seals: [], settings, problem: error.message };
  }
}

/** Vault also accepts the legacy names of a seal block, and all names in any case. */
function withSealName({ keys: [first, ...labels], ...item }: HclItem): HclItem {
  const name = first.name.replace(/^(?:seal|hsm|kms)$/i, "seal");
  return { ...item, keys: [{ ...first, name }, ...labels] };
}

export type SealReading = ReturnType<typeof readSealsOfText>;

/**
 * The readings of another server's seals, in the order to try. This node's variables usually configure its
 * own seal, so they override the text only as a fallback.
 */
export function readForeignSeals(text: string, environment: EnvironmentVariables): SealReading[] {
  const asWritten = readSealsOfText(text, environment, { prefersFile: true });
  const overridden = readSealsOfText(text, environment, { prefersFile: false });
  const { settings } = overridden;
  // Repeating the same attempt could lock an HSM's PIN.
  const isSame =
    asWritten.settings.size === settings.size &&
    [...asWritten.settings].every(([path, { value }]) => sameSetting(value, settings.get(path)?.value ?? ""));
  return isSame ? [asWritten] : [asWritten, overridden];
}
