// identity/oidc/scope: user claims that an application may request.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { longText } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "../../../model/system-path.ts";
import { readTemplate } from "../claims-template.ts";
import { listPath } from "./list-path.ts";
import { providers, requireUnreferenced, scopes } from "./provider-records.ts";

/** Required in every request (OpenID Connect Core 1.0 §3.1.2.1); adds no claims. */
export const OPENID = "openid";

const FIELDS = {
  name: text("Name."),
  description: text("Description of the scope."),
  template: longText("The claims: a JSON template, plain or base64-encoded."),
};
type WriteScope = SystemWriteCall<typeof FIELDS>;

export function scopePaths(): AnyPath<unknown>[] {
  return [
    listPath("oidc/scope", scopes),
    systemPath(FIELDS, {
      pattern: "oidc/scope/:name",
      keepsOmitted: true,
      changesAccess: true,
      summary: "Manage an OIDC scope: the claims that a client can request.",
      exists: (_engine, { storage, fields }) => scopes.has(storage, fields.name ?? ""),
      operations: {
        read: systemReads(({ storage, fields }) => {
          const found = scopes.read(storage, fields.name ?? "");
          return found && { data: { description: found.description, template: found.template } };
        }),
        update: systemWrites(({ storage, fields }) => {
          const { name = "", description, template } = fields;
          if (name === OPENID) throwInvalid(`the "${OPENID}" scope name is reserved`);
          const before = scopes.read(storage, name);
          scopes.write(storage, name, {
            description: description ?? before?.description ?? "",
            template: template === undefined ? (before?.template ?? "") : readTemplate(template),
          });
        }),
        delete: systemWrites(remove),
      },
    }),
  ];
}

async function remove({ storage, fields }: WriteScope): Promise<undefined> {
  const { name = "" } = fields;
  if (!scopes.has(storage, name)) return;
  const users = await providers.namesWhere(storage, (provider) => provider.scopes.includes(name));
  requireUnreferenced(`scope ${JSON.stringify(name)}`, "providers", users);
  scopes.delete(storage, name);
}
