// The auth method has two names: "jwt" for signed tokens, "oidc" for browser logins.
import { type Description, type LoginField, rolesIn } from "#sdk/logical/description.ts";

const role: LoginField = {
  name: "role",
  label: "Role",
  help: "Role to log in with. The default is the mount's default_role.",
  isOptional: true,
};

const shared = {
  kind: "auth",
  about: "Authenticate with an OIDC provider or a JWT",
  lists: [rolesIn("role")],
  setup: { path: "config", text: "OIDC or JWT provider" },
} as const satisfies Partial<Description>;

const forms: Description["forms"] = {
  role: {
    groups: [
      [
        "Login constraints",
        "role_type user_claim allowed_redirect_uris bound_audiences bound_claims bound_subject",
      ],
      ["Permissions", "token_policies token_ttl token_max_ttl groups_claim"],
    ],
  },
  config: {
    groups: [
      ["The provider", "oidc_discovery_url oidc_client_id oidc_client_secret default_role"],
      ["Keys", "jwks_url jwt_validation_pubkeys bound_issuer"],
    ],
  },
};

export const jwt: Description = {
  ...shared,
  type: "jwt",
  forms,
  login: {
    name: "JWT or OpenID Connect",
    summary: "Logs in with a JWT, such as a CI job's token.",
    fields: [
      { ...role, agent: { key: "role", help: "Role to log in as." } },
      {
        name: "jwt",
        label: "Signed token; without one you log in at the provider",
        help: "JWT.",
        isSecret: true,
        isOptional: true,
        agent: {
          key: "path",
          help: "File with the signed token.",
          file: {
            removeKey: "remove_jwt_after_reading",
            removeTargetKey: "remove_jwt_follows_symlinks",
            periodKey: "jwt_read_period",
          },
        },
      },
    ],
    example: "role=ci jwt=@token.jwt",
    isForUsers: true,
    isAtProvider: true,
  },
};

export const oidc: Description = {
  ...shared,
  type: "oidc",
  forms,
  login: {
    name: "OpenID Connect",
    summary: "Logs in through an OIDC provider in a browser.",
    fields: [role],
    example: "role=staff",
    isForUsers: true,
    isAtProvider: true,
    isNotForAgents: true,
  },
};
