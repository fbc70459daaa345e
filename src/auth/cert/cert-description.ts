import { type Description, rolesIn, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const cert: Description = {
  type: "cert",
  kind: "auth",
  about: "Authenticate with a TLS client certificate",
  login: {
    name: "Client certificate",
    summary: "Logs in with a TLS client certificate.",
    fields: [
      {
        name: "name",
        label: "Role",
        help: "Certificate role to log in with. The default is to try all.",
        isOptional: true,
        agent: {
          key: "name",
          help: "Role to log in as.",
          isOptional: true,
          defaultValue: "the first role that matches the certificate",
        },
      },
    ],
    example: "-client-cert=me.pem -client-key=me.key name=web",
    isByCertificate: true,
  },
  lists: [rolesIn("certs")],
  forms: {
    certs: {
      groups: [
        [
          "Login constraints",
          "certificate allowed_common_names allowed_dns_sans allowed_organizations allowed_organizational_units",
        ],
        TOKEN_ACCESS,
      ],
    },
  },
};
