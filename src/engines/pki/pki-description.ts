import { type Description, type FieldGroupDescription, rolesIn } from "#sdk/logical/description.ts";

const NAMES: FieldGroupDescription = ["Names", "common_name alt_names ip_sans"];
const SIGNING = { groups: [["Keys", "csr"], NAMES, ["Lifetime", "ttl"]] } as const;

export const pki: Description = {
  type: "pki",
  kind: "secret",
  about: "X.509 certificates and certificate authorities",
  lists: [
    rolesIn("roles"),
    { folder: "issuers", icon: "certificate", title: "Issuers", empty: "No issuer yet." },
    {
      folder: "certs/detailed",
      icon: "certificate",
      title: "Certificates",
      empty: "No certificate was issued yet.",
    },
  ],
  forms: {
    roles: {
      groups: [
        ["Names", "allowed_domains allow_subdomains allow_bare_domains allow_any_name allow_ip_sans"],
        ["Lifetime", "ttl max_ttl"],
        ["Keys", "key_type key_bits issuer_ref", "folded"],
        ["Key usage", "server_flag client_flag code_signing_flag email_protection_flag", "folded"],
      ],
      // Without this, a role with a domain allows no name at all.
      first: { allow_subdomains: "true" },
    },
    issue: { groups: [NAMES, ["Lifetime", "ttl"]] },
    sign: SIGNING,
    "sign-intermediate": SIGNING,
    root: {
      groups: [
        ["Names", "common_name issuer_name organization"],
        ["Keys", "key_type key_bits ttl"],
      ],
      first: { issuer_name: "root", key_type: "ec", ttl: "3650d" },
    },
  },
};
