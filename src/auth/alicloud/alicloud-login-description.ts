import { type Description, rolesIn, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const alicloudLogin: Description = {
  type: "alicloud",
  kind: "auth",
  about: "Authenticate with an Alibaba Cloud RAM role",
  lists: [rolesIn("role")],
  forms: { role: { groups: [["Login constraints", "arn"], TOKEN_ACCESS] } },
};
