import { type Description, rolesIn } from "#sdk/logical/description.ts";

const ROTATION = "rotation_period rotation_schedule rotation_window";

export const alicloud: Description = {
  type: "alicloud",
  kind: "secret",
  about: "Dynamic Alibaba Cloud users, sessions and access keys",
  lists: [
    rolesIn("role"),
    {
      folder: "static-roles",
      title: "Static users",
      newText: "New role",
      empty: "None yet. A static role rotates the access keys of an existing user.",
    },
  ],
  setup: { path: "config", text: "Alibaba Cloud account", needs: ["access_key"] },
  forms: {
    config: {
      groups: [
        ["Alibaba Cloud account", "access_key secret_key"],
        ["Rotation of the access key", ROTATION, "folded"],
      ],
    },
    role: {
      groups: [
        ["Permissions", "remote_policies inline_policies role_arn"],
        ["Lifetime", "ttl max_ttl"],
      ],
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
