import { type Description, rolesIn, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const awsLogin: Description = {
  type: "aws",
  kind: "auth",
  about: "Authenticate AWS users, roles and instances",
  lists: [rolesIn("role")],
  forms: {
    role: {
      groups: [
        ["Login constraints", "auth_type bound_iam_principal_arn resolve_aws_unique_ids"],
        ["Allowed instances", "bound_ami_id bound_region bound_account_id role_tag"],
        TOKEN_ACCESS,
      ],
    },
    client: { groups: [["AWS account", "access_key secret_key iam_server_id_header_value"]] },
  },
};
