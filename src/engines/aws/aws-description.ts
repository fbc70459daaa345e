import { type Description, rolesIn } from "#sdk/logical/description.ts";

const ROTATION = "rotation_period rotation_schedule rotation_window";

export const aws: Description = {
  type: "aws",
  kind: "secret",
  about: "Dynamic AWS users, sessions and access keys",
  lists: [
    rolesIn("roles"),
    {
      folder: "static-roles",
      title: "Static users",
      newText: "New role",
      empty: "None yet. A static role rotates the access keys of an existing user.",
    },
  ],
  setup: { path: "config/root", text: "AWS account", needs: ["access_key"] },
  forms: {
    root: {
      groups: [
        ["AWS account", "access_key secret_key region"],
        ["Rotation of the access key", ROTATION, "folded"],
      ],
    },
    roles: {
      groups: [
        ["Permissions", "credential_type policy_arns policy_document iam_groups role_arns"],
        ["Lifetime", "default_sts_ttl max_sts_ttl"],
      ],
      first: { credential_type: "iam_user" },
    },
    "static-roles": {
      groups: [
        ["The user", "username"],
        ["Rotation of the access key", "rotation_period"],
      ],
      first: { rotation_period: "30d" },
    },
  },
};
