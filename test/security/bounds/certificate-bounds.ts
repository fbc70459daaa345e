// What roles of pki and ssh let nobody have.
import type { Bound, Bounded } from "#test/security/bound.ts";
import { USER_KEY } from "../../unit/engines/ssh/ssh-stage.ts";
import { coreWith } from "./bounds-stage.ts";

const issue =
  (common_name: string, more: object = {}): Bound["outside"] =>
  (core, role) =>
    core.post(`pki/issue/${role}`, { common_name, ...more });
const HOST = "a.example.org";
const anyName = { allow_any_name: true };
const own = { allowed_domains: "example.org", allow_subdomains: true };
const inside = issue(HOST);
const ROOT = { common_name: "Root", key_type: "ec", ttl: "700h" };

/** @param names a common name, or what stands beside one */
function limit(field: string, bound: string, ...names: readonly [string | object, string | object]): Bound {
  const [outside, within] = names.map(
    (name): Bound["outside"] =>
      (core) =>
        core.post(
          "pki/issue/all",
          typeof name === "string" ? { common_name: name } : { common_name: HOST, ...name },
        ),
  ) as [Bound["outside"], Bound["inside"]];
  return { field, bound, outside, inside: within };
}

const sign =
  (more: object = {}): Bound["outside"] =>
  (core, role) =>
    core.post(`ssh/sign/${role}`, { public_key: USER_KEY, ...more });
const passwordFor =
  (ip: string, username = "ann"): Bound["outside"] =>
  (core, role) =>
    core.post(`ssh/creds/${role}`, { ip, username });
const host = { allow_host_certificates: true, allowed_domains: "example.org", allow_subdomains: true };
const otp = { key_type: "otp", default_user: "ann" };

const forHost = (valid_principals: string) => sign({ cert_type: "host", valid_principals });

export const CERTIFICATE_BOUNDS: readonly Bounded[] = [
  {
    mount: "pki",
    record: (name) => `pki/roles/${name}`,
    async core() {
      const core = await coreWith("pki");
      await core.post("pki/root/generate/internal", ROOT);
      return core;
    },
    beside: { key_type: "ec" },
    bounds: [
      { field: "allow_any_name", free: true, bound: false, beside: own, outside: issue("a.test"), inside },
      {
        field: "allow_localhost",
        free: true,
        bound: false,
        beside: own,
        outside: issue("localhost"),
        inside,
      },
      {
        field: "allow_bare_domains",
        free: true,
        bound: false,
        beside: own,
        outside: issue("example.org"),
        inside,
      },
      {
        field: "allow_subdomains",
        free: true,
        bound: false,
        beside: { allowed_domains: "example.org", allow_bare_domains: true },
        outside: issue(HOST),
        inside: issue("example.org"),
      },
      {
        field: "allow_glob_domains",
        free: true,
        bound: false,
        beside: { allowed_domains: "f*.test,example.org", allow_subdomains: true },
        outside: issue("ftp.test"),
        inside,
      },
      {
        field: "allow_wildcard_certificates",
        free: true,
        bound: false,
        beside: own,
        outside: issue("*.example.org"),
        inside,
      },
      {
        field: "allow_ip_sans",
        free: true,
        bound: false,
        beside: own,
        outside: issue(HOST, { ip_sans: "192.0.2.1" }),
        inside,
      },
      {
        field: "enforce_hostnames",
        free: false,
        bound: true,
        beside: anyName,
        outside: issue("Ann Example"),
        inside,
      },
      {
        field: "allowed_domains",
        free: "example.org,other.test",
        bound: "example.org",
        beside: { allow_subdomains: true },
        outside: issue("a.other.test"),
        inside,
      },
      {
        field: "allowed_ip_sans_cidr",
        bound: "10.0.0.0/8",
        beside: own,
        outside: issue(HOST, { ip_sans: "192.0.2.1" }),
        inside: issue(HOST, { ip_sans: "10.0.0.1" }),
      },
      {
        field: "allowed_uri_sans",
        free: "*",
        bound: "spiffe://own/*",
        beside: own,
        outside: issue(HOST, { uri_sans: "spiffe://other/a" }),
        inside: issue(HOST, { uri_sans: "spiffe://own/a" }),
      },
      {
        field: "allowed_other_sans",
        free: "*",
        bound: "1.2.3.4;UTF8:own",
        beside: own,
        outside: issue(HOST, { other_sans: "1.2.3.4;UTF8:other" }),
        inside: issue(HOST, { other_sans: "1.2.3.4;UTF8:own" }),
      },
      {
        field: "allowed_serial_numbers",
        free: "*",
        bound: "1*",
        beside: own,
        outside: issue(HOST, { serial_number: "27" }),
        inside: issue(HOST, { serial_number: "17" }),
      },
      {
        field: "allowed_user_ids",
        free: "*",
        bound: "ann",
        beside: own,
        outside: issue(HOST, { user_ids: "bob" }),
        inside: issue(HOST, { user_ids: "ann" }),
      },
      { field: "require_cn", free: false, bound: true, beside: own, outside: issue(""), inside },
      {
        field: "max_ttl",
        bound: "2h",
        beside: own,
        outside: livesFor(9000),
        inside: livesFor(7000),
      },
      {
        field: "not_after_bound",
        free: "permit",
        bound: "forbid",
        beside: own,
        outside: issue(HOST, { not_after: "2026-01-03T00:00:00Z" }),
        inside,
      },
      {
        field: "not_before_bound",
        free: "permit",
        bound: "forbid",
        beside: own,
        outside: issue(HOST, { not_before: "2026-01-02T00:00:00Z" }),
        inside,
      },
    ],
  },
  {
    // Each CA that is made is the one that the role issues by.
    mount: "pki",
    record: () => "pki/root/generate/internal",
    async core() {
      const core = await coreWith("pki");
      await core.post("pki/root/generate/internal", ROOT);
      await core.post("pki/config/issuers", { default: "default", default_follows_latest_issuer: true });
      const all = { allow_any_name: true, allowed_uri_sans: "*", key_type: "ec" };
      await core.post("pki/roles/all", all);
      return core;
    },
    beside: ROOT,
    bounds: [
      limit("permitted_dns_domains", "example.org", "a.test", HOST),
      limit("excluded_dns_domains", "a.test", "a.test", HOST),
      limit("permitted_email_addresses", "example.org", "ann@a.test", "ann@example.org"),
      limit("excluded_email_addresses", "a.test", "ann@a.test", "ann@example.org"),
      limit("permitted_ip_ranges", "10.0.0.0/8", { ip_sans: "192.0.2.1" }, { ip_sans: "10.0.0.1" }),
      limit("excluded_ip_ranges", "192.0.2.0/24", { ip_sans: "192.0.2.1" }, { ip_sans: "10.0.0.1" }),
      limit("permitted_uri_domains", "own.test", { uri_sans: "x://a.test/" }, { uri_sans: "x://own.test/" }),
      limit("excluded_uri_domains", "a.test", { uri_sans: "x://a.test/" }, { uri_sans: "x://own.test/" }),
    ],
  },
  {
    mount: "ssh",
    record: (name) => `ssh/roles/${name}`,
    async core() {
      const core = await coreWith("ssh");
      await core.post("ssh/config/ca", { generate_signing_key: true, key_type: "ed25519" });
      return core;
    },
    beside: { key_type: "ca", allow_user_certificates: true, default_user: "ann" },
    bounds: [
      {
        field: "allowed_users",
        free: "*",
        bound: "ann,bob",
        outside: sign({ valid_principals: "root" }),
        inside: sign({ valid_principals: "bob" }),
      },
      {
        field: "allowed_domains",
        free: "*",
        bound: "example.org",
        beside: { ...host, allowed_domains: undefined },
        outside: forHost("a.other.test"),
        inside: forHost(HOST),
      },
      {
        field: "allow_bare_domains",
        free: true,
        bound: false,
        beside: host,
        outside: forHost("example.org"),
        inside: forHost(HOST),
      },
      {
        field: "allow_subdomains",
        free: true,
        bound: false,
        beside: { ...host, allow_bare_domains: true },
        outside: forHost(HOST),
        inside: forHost("example.org"),
      },
      {
        field: "allow_user_certificates",
        free: true,
        bound: false,
        beside: host,
        outside: sign(),
        inside: forHost(HOST),
      },
      {
        field: "allow_host_certificates",
        free: true,
        bound: false,
        beside: host,
        outside: forHost(HOST),
        inside: sign(),
      },
      {
        field: "allow_user_key_ids",
        free: true,
        bound: false,
        outside: sign({ key_id: "me" }),
        inside: sign(),
      },
      {
        field: "allow_empty_principals",
        free: true,
        bound: false,
        beside: { default_user: "", allowed_users: "ann" },
        outside: sign(),
        inside: sign({ valid_principals: "ann" }),
      },
      {
        field: "allowed_critical_options",
        bound: "force-command",
        outside: sign({ critical_options: { "source-address": "10.0.0.0/8" } }),
        inside: sign({ critical_options: { "force-command": "uptime" } }),
      },
      {
        field: "allowed_extensions",
        free: "*",
        bound: "permit-pty",
        outside: sign({ extensions: { "permit-port-forwarding": "" } }),
        inside: sign({ extensions: { "permit-pty": "" } }),
      },
      { field: "max_ttl", bound: "1h", outside: sign({ ttl: "2h" }), inside: sign({ ttl: "50m" }) },
      {
        field: "cidr_list",
        free: "0.0.0.0/0",
        bound: "10.0.0.0/8",
        beside: otp,
        outside: passwordFor("192.0.2.1"),
        inside: passwordFor("10.0.0.1"),
      },
      {
        field: "exclude_cidr_list",
        bound: "10.9.0.0/16",
        beside: { ...otp, cidr_list: "10.0.0.0/8" },
        outside: passwordFor("10.9.0.1"),
        inside: passwordFor("10.0.0.1"),
      },
    ],
  },
];

function livesFor(seconds: number): Bound["outside"] {
  return async (core, role) => {
    const { data } = await core.post(`pki/issue/${role}`, { common_name: HOST, ttl: `${seconds}s` });
    return data.expiration * 1000 >= core.clock.wallMs() + (seconds - 1) * 1000;
  };
}
