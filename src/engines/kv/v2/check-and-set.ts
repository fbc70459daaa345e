// Check-and-set: a write names the version that it replaces, so that it cannot overwrite a concurrent one.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { integer } from "#sdk/logical/fields/scalars.ts";

const casField = integer(
  "Write only if this is the current version; 0 means that the secret must not exist.",
);

interface CasRule {
  isRequired: boolean;
  currentVersion: number;
}

export function requireCas(options: JsonObject | undefined, { isRequired, currentVersion }: CasRule): void {
  const given = options?.cas;
  if (given === undefined) {
    if (!isRequired) return;
    throwInvalid("check-and-set parameter required for this call");
  }
  const cas = typeof given === "object" && given !== null ? undefined : casField.parse(String(given ?? ""));
  if (cas === undefined) throwInvalid("error parsing check-and-set parameter");
  if (cas === currentVersion) return;
  throwInvalid("check-and-set parameter did not match the current version");
}

export function requireMetadataCas(given: number | undefined, { isRequired, currentVersion }: CasRule): void {
  if (given === undefined && isRequired)
    throwInvalid("metadata check-and-set parameter required for this call");
  if (given === undefined || given === currentVersion) return;
  throwInvalid("metadata check-and-set parameter does not match the current version");
}
