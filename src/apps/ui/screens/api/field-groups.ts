// The titled groups of a form, and its initial values.
import type { Description, FormDescription } from "#sdk/logical/description.ts";
import { descriptionOf } from "../../texts/catalog.ts";
import { t } from "../../texts/texts.ts";
import { arrangedFields, type FieldGroup, formFor } from "./arranged-fields.ts";
import { FIRST_DATABASE } from "./database-kinds.ts";
import type { Typed } from "./field-values.ts";
import type { ApiPath } from "./open-api.ts";

/** Layouts for paths of the core, which are not in the catalog. */
const CORE_FORMS: Readonly<Record<string, Description["forms"]>> = {
  identity: {
    entity: {
      groups: [
        [t.ofRights, "policies"],
        [t.ofNotes, "metadata"],
      ],
    },
    group: {
      groups: [
        [t.ofRights, "policies type"],
        [t.ofNotes, "metadata"],
      ],
    },
  },
};

function formOf(type: string, template: string, mount: string): FormDescription | undefined {
  const { forms } = descriptionOf(type, mount.startsWith("auth/") ? "auth" : "secret") ?? {};
  return formFor(template, forms ?? CORE_FORMS[type]);
}

/** Default values that depend on other fields (field-follow.ts). */
const FOLLOWING: Readonly<Record<string, Typed>> = { "database config": FIRST_DATABASE };

/** @param mount path of the new mount */
export function firstOf(type: string, template: string, mount: string): Typed {
  const path = `${type} ${template.split("/")[0]}`;
  // The web UI's redirect URI for OIDC logins.
  if (path === "oidc role")
    return {
      user_claim: "sub",
      allowed_redirect_uris: `${window.location.origin}/ui/vault/${mount}oidc/callback`,
    };
  return { ...FOLLOWING[path], ...formOf(type, template, mount)?.first };
}

/**
 * @param typed current input, which determines the fields
 * @param mount the mount's path
 */
export function groupsOf(
  type: string,
  { template, fields }: Pick<ApiPath, "template" | "fields">,
  typed: Typed,
  mount: string,
): readonly FieldGroup[] {
  const { groups, ofTokens, others } = arrangedFields(formOf(type, template, mount), fields, typed);
  const all: readonly FieldGroup[] = [
    ...groups,
    { title: t.ofTokens, fields: ofTokens, isOpen: false },
    { title: t.moreSettings, fields: others, isOpen: false },
  ];
  return all.filter((group) => group.fields.length > 0);
}
