import { type Description, rolesIn, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const approle: Description = {
  type: "approle",
  kind: "auth",
  about: "Authenticate applications with a role ID and a secret ID",
  hasLockout: true,
  login: {
    name: "AppRole",
    summary: "Logs in with a role ID and a secret ID.",
    fields: [
      {
        name: "role_id",
        label: "Role ID",
        help: "ID of the role.",
        agent: { key: "role_id_file_path", help: "File with the role's ID.", file: {} },
      },
      {
        name: "secret_id",
        label: "Secret ID",
        help: "Secret ID.",
        isSecret: true,
        isOptional: true,
        agent: {
          key: "secret_id_file_path",
          help: "File with the secret ID; none for roles that need no secret ID.",
          isOptional: true,
          file: {
            removeKey: "remove_secret_id_file_after_reading",
            wrappedAtKey: "secret_id_response_wrapping_path",
          },
        },
      },
    ],
    example: "role_id=…",
  },
  lists: [rolesIn("role")],
  forms: {
    role: {
      groups: [
        TOKEN_ACCESS,
        ["Secret IDs", "bind_secret_id secret_id_ttl secret_id_num_uses secret_id_bound_cidrs"],
      ],
    },
  },
};
