// How many versions are kept, and for how long: of one secret, or of all secrets of a mount.
import { type JsonObject, numberOf, textOf } from "../../api/json.ts";
import { confirmed } from "../../parts/confirm.tsx";
import { Check, Field, fieldsFor } from "../../parts/field.tsx";
import { fill, t } from "../../texts/texts.ts";
import { lowersVersionLimit } from "../api/destructive.ts";

export interface VersionSettings {
  readonly maxVersions: string;
  readonly deleteAfter: string;
  readonly casRequired: boolean;
}

/** @param data as the API returns it for a secret or a mount */
export function versionSettingsOf(data: JsonObject): VersionSettings {
  return {
    maxVersions: String(numberOf(data.max_versions)),
    deleteAfter: textOf(data.delete_version_after),
    casRequired: data.cas_required === true,
  };
}

export function versionSettingsBody({ maxVersions, deleteAfter, casRequired }: VersionSettings): JsonObject {
  return {
    max_versions: Number(maxVersions),
    delete_version_after: deleteAfter || "0s",
    cas_required: casRequired,
  };
}

/** Asks before a limit that destroys versions. */
export async function confirmLimit(name: string, from: unknown, to: unknown): Promise<boolean> {
  const isLower = lowersVersionLimit(Number(from ?? 0), Number(to ?? 0));
  return !isLower || confirmed(fill(t.fewerVersionsQuestion, { name }), t.save);
}

interface VersionFieldsProps {
  value: VersionSettings;
  onValue(value: VersionSettings): void;
  /** Explains what a limit of 0 versions means. */
  maxHint: string;
}

export function VersionFields({ value, onValue, maxHint }: VersionFieldsProps) {
  const partOf = fieldsFor(value, (part) => onValue({ ...value, ...part }));
  return (
    <>
      <div class="pair">
        <Field
          label={t.maxVersions}
          apiName="max_versions"
          type="number"
          min={0}
          {...partOf("maxVersions")}
          hint={maxHint}
        />
        <Field
          label={t.deleteAfter}
          apiName="delete_version_after"
          {...partOf("deleteAfter")}
          hint={t.deleteAfterHint}
        />
      </div>
      <Check
        label={t.casRequired}
        apiName="cas_required"
        isOn={value.casRequired}
        onChange={(casRequired) => onValue({ ...value, casRequired })}
      />
    </>
  );
}
