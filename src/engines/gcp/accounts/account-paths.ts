// gcp/roleset/:name creates a service account; static-account/:name uses an existing one.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { choice, longText } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, reads } from "#sdk/logical/path.ts";
import type { GcpMount } from "../gcp-mount.ts";
import { accountCredential, requestedAccount } from "./account-credential.ts";
import {
  accountLists,
  accountRemoval,
  describeAccount,
  nameFields,
  rotationPath,
  savesAccount,
  withNewKey,
} from "./account-operations.ts";
import { type DesiredAccount, ROLESETS, STATIC_ACCOUNTS } from "./account-state.ts";

const fields = {
  ...nameFields,
  secret_type: choice(
    ["access_token", "service_account_key"],
    'Type of the secret: "access_token" (default) or "service_account_key".',
  ),
  project: text("Project in which the service account is created."),
  bindings: longText("Roles of the service account for each resource, in HCL or JSON."),
  token_scopes: textList("OAuth scopes of the access tokens."),
};
type RolesetFields = typeof fields;

export const rolesetPaths: AnyPath<GcpMount>[] = [
  ...accountLists(ROLESETS, "Names of all role sets."),
  definePath<GcpMount>()(fields, {
    pattern: "roleset/:name",
    keepsOmitted: true,
    takesBounds: true,
    summary: "A role set: a service account that the engine creates, with its roles.",
    exists: (_mount, { cachedStorage, fields: { name = "" } }) => cachedStorage.has(ROLESETS + name),
    operations: {
      read: reads(
        (_mount, call) => {
          const { data, account } = describeAccount(call, ROLESETS + (call.fields.name ?? "")) ?? {};
          return (
            data && {
              data: {
                ...data,
                bindings: account?.bindings ?? {},
                ...(account && { project: account.project }),
              },
            }
          );
        },
        { summary: "Read a role set." },
      ),
      update: changesCredential<GcpMount, RolesetFields>(
        requestedAccount,
        savesAccount<FieldValues<RolesetFields>>(
          ROLESETS,
          ({ name = "", project: sent }, bindings, account) => {
            const project = sent ?? account?.project ?? "";
            if (project === "") throwInvalid("project argument is required for new role set");
            if (account && account.project !== project)
              throwInvalid("cannot change project for existing role set");
            if (Object.keys(bindings).length === 0) throwInvalid("bindings are required for new role set");
            return newAccount(name, project);
          },
        ),
        { summary: "Create or change a role set. New bindings replace its service account." },
      ),
      delete: changesCredential<GcpMount, RolesetFields>(accountCredential, accountRemoval(ROLESETS), {
        summary: "Delete a role set, its service account and all keys of the account.",
      }),
    },
  }),
  rotationPath("rotate", {
    folder: ROLESETS,
    summary: "Replace the service account of a role set. All its keys and tokens become invalid.",
    wantedOf: ({ project, bindings, key }, name) => ({
      ...newAccount(name, project),
      bindings,
      needsKey: key !== undefined,
    }),
  }),
  rotationPath("rotate-key", {
    folder: ROLESETS,
    summary: "Replace the key that creates the tokens of a role set.",
    wantedOf: withNewKey,
  }),
];

/** Google's limit. */
const MAX_ID_LENGTH = 30;

function newAccount(name: string, project: string): Pick<DesiredAccount, "email" | "own"> {
  if (!/^(?:[a-z][a-z0-9.-]*:)?[a-z][a-z0-9-]*$/.test(project))
    throwInvalid("project: expected a project ID");
  const end = `-${randomUuid().slice(0, 8)}`;
  const words = `coffer-${name.toLowerCase().replace(/[^a-z0-9]+/g, "-")}`;
  const id = words.slice(0, MAX_ID_LENGTH - end.length).replace(/-+$/, "") + end;
  // A domain-scoped project is named like `example.com:web`.
  const domain = project.split(":").reverse().join(".");
  const displayName = `Coffer, role set ${name}`.slice(0, 100);
  return { email: `${id}@${domain}.iam.gserviceaccount.com`, own: { project, id, displayName } };
}

const staticFields = {
  ...nameFields,
  secret_type: fields.secret_type,
  service_account_email: text("Email address of an existing service account."),
  bindings: longText("Roles that are granted to the service account for each resource, in HCL or JSON."),
  token_scopes: textList("OAuth scopes of the access tokens."),
};
type StaticFields = typeof staticFields;

export const staticAccountPaths: AnyPath<GcpMount>[] = [
  ...accountLists(STATIC_ACCOUNTS, "Names of all static accounts."),
  definePath<GcpMount>()(staticFields, {
    pattern: "static-account/:name",
    keepsOmitted: true,
    takesBounds: true,
    summary: "A static account: an existing service account whose keys and tokens the engine creates.",
    exists: (_mount, { cachedStorage, fields: { name = "" } }) => cachedStorage.has(STATIC_ACCOUNTS + name),
    operations: {
      read: reads(
        (_mount, call) => {
          const { data, account } = describeAccount(call, STATIC_ACCOUNTS + (call.fields.name ?? "")) ?? {};
          const { bindings = {}, project } = account ?? {};
          const hasBindings = Object.keys(bindings).length > 0;
          return (
            data && {
              data: {
                ...data,
                ...(project && { service_account_project: project }),
                ...(hasBindings && { bindings }),
              },
            }
          );
        },
        { summary: "Read a static account." },
      ),
      update: changesCredential<GcpMount, StaticFields>(
        requestedAccount,
        savesAccount<FieldValues<StaticFields>>(
          STATIC_ACCOUNTS,
          ({ service_account_email: sent }, _bindings, account) => {
            const email = sent ?? account?.email ?? "";
            if (email === "") throwInvalid("email is required");
            if (account && account.email !== email) throwInvalid("cannot update email");
            return { email };
          },
        ),
        { summary: "Create or change a static account." },
      ),
      delete: changesCredential<GcpMount, StaticFields>(accountCredential, accountRemoval(STATIC_ACCOUNTS), {
        summary:
          "Delete a static account. The roles and the key that the engine has added are removed from the service account.",
      }),
    },
  }),
  rotationPath("rotate-key", {
    folder: STATIC_ACCOUNTS,
    summary: "Replace the key that creates the tokens of a static account.",
    wantedOf: withNewKey,
  }),
];
