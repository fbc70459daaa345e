// Names the imported objects that allow less in Coffer than on the old server, or cannot be written again.
import {
  type Fetch,
  type Stricter,
  stricterInMount,
  stricterPolicies,
} from "#vault-import/stricter/find-stricter.ts";
import type { Shown } from "#vault-import/stricter/stricter-settings.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import { failureOf, type ImportPart } from "../content/import-part.ts";

/** Call after the mounts are filled. @param hasPolicies whether the import includes them */
export async function warnOfNarrowerAccess(
  { core, report }: ImportPart,
  copied: readonly CopiedMount[],
  hasPolicies: boolean,
): Promise<void> {
  const fetch: Fetch = async (how, path) => {
    let shown: Shown = {};
    await failureOf(async () => {
      const { data, secretsSet } =
        (await core.request(how, how === "list" ? path.replace(/\/?$/, "/") : path, {})).response ?? {};
      if (data) shown = { ...data, secrets_set: secretsSet };
    });
    return shown;
  };
  const warn = (all: readonly Stricter[]): void => {
    for (const { paths, effect } of all)
      report.warning(`${paths.map((path) => core.namespacePath + path).join(", ")}: in Coffer, ${effect}`);
  };
  if (hasPolicies) warn(await stricterPolicies(fetch));
  const place = { isInNamespace: core.namespacePath !== "", isImport: true };
  for (const { entry, presentData } of copied)
    if (presentData !== "keep" && !entry.plugin) warn(await stricterInMount(fetch, entry, place));
}
