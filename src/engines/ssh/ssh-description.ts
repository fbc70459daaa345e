import { type Description, rolesIn } from "#sdk/logical/description.ts";

export const ssh: Description = {
  type: "ssh",
  kind: "secret",
  about: "Signed SSH certificates",
  lists: [rolesIn("roles")],
  forms: {
    roles: {
      groups: [
        [
          "Login constraints",
          "key_type default_user allowed_users allow_user_certificates allow_host_certificates allowed_domains",
        ],
        ["Lifetime", "ttl max_ttl"],
        ["Extensions", "default_extensions allowed_extensions"],
        ["One-time passwords", "cidr_list exclude_cidr_list port"],
      ],
      first: {
        key_type: "ca",
        allow_user_certificates: "true",
        ttl: "30m",
        allowed_extensions: "permit-pty",
        // Without it, a login gets no terminal.
        default_extensions: '{ "permit-pty": "" }',
      },
    },
    sign: { groups: [["Keys", "public_key valid_principals ttl"]] },
  },
};
