// Health checks of a mount's tuning: headers, and values that audit devices do not hash.
import { commandLine, shellWord } from "#lib/base/shell-word.ts";
import { type JsonObject, textsOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { type Finding, finding } from "./health-finding.ts";

export interface MountTuning {
  readonly mount: string;
  /** Flags for suggested commands. */
  readonly target?: Readonly<Record<string, string | undefined>>;
  /** The response of `sys/mounts/<mount>/tune`. */
  readonly tuning: JsonObject;
  /** Lowercase response header names of two paths. */
  readonly caHeaders: readonly string[];
  readonly nonceHeaders: readonly string[];
}

/** These values are public, and an audit log needs them to show who got which certificate. */
const PLAIN = {
  audit_non_hmac_request_keys: [
    ...["csr", "certificate", "issuer_ref", "common_name", "alt_names", "other_sans", "ip_sans", "uri_sans"],
    ...["ttl", "not_after", "serial_number", "key_type"],
  ],
  audit_non_hmac_response_keys: ["certificate", "issuing_ca", "serial_number", "error", "ca_chain"],
} as const;
const SECRET = ["private_key", "pem_bundle"];
type AuditSetting = keyof typeof PLAIN;
const AUDIT_SETTINGS = Object.keys(PLAIN) as AuditSetting[];

const ACME_HEADERS = ["Replay-Nonce", "Link", "Location"];

export function checkAudit({ mount, target = {}, tuning }: MountTuning): readonly Finding[] {
  const place = `sys/mounts/${mount}/tune`;
  return AUDIT_SETTINGS.flatMap((setting) => {
    const shown = textsOf(tuning[setting]);
    const hidden = PLAIN[setting].filter((name) => !shown.includes(name));
    const secret = SECRET.filter((name) => shown.includes(name));
    const flags = listFlags(setting, [...shown, ...hidden]);
    return [
      ...secret.map((name) =>
        finding("warning", place, `audit devices do not hash ${name}: remove it from ${setting}`),
      ),
      ...(hidden.length === 0
        ? []
        : [
            finding(
              "informational",
              place,
              `audit devices hash public values: ${commandLine(`vault secrets tune ${flags}`, target, mount)}`,
            ),
          ]),
    ];
  });
}

export function checkModifiedSince({
  mount,
  target = {},
  tuning,
  caHeaders,
}: MountTuning): readonly Finding[] {
  const isTuned =
    lets(tuning.passthrough_request_headers, "If-Modified-Since") &&
    lets(tuning.allowed_response_headers, "Last-Modified");
  if (isTuned || caHeaders.includes("last-modified")) return [];
  const flags = [
    headerFlags(tuning, "passthrough_request_headers", ["If-Modified-Since"]),
    headerFlags(tuning, "allowed_response_headers", ["Last-Modified"]),
  ].join(" ");
  const message = `clients download unchanged CAs and CRLs: ${commandLine(`vault secrets tune ${flags}`, target, mount)}`;
  return [finding("informational", `sys/mounts/${mount}/tune`, message)];
}

export function checkAcmeHeaders({
  mount,
  target = {},
  tuning,
  nonceHeaders,
}: MountTuning): readonly Finding[] {
  const isTuned = ACME_HEADERS.every((name) => lets(tuning.allowed_response_headers, name));
  if (isTuned || nonceHeaders.includes("replay-nonce")) return [];
  const flags = headerFlags(tuning, "allowed_response_headers", ACME_HEADERS);
  const message = `ACME is enabled, but its headers are not passed to clients: ${commandLine(`vault secrets tune ${flags}`, target, mount)}`;
  return [finding("warning", `sys/mounts/${mount}/tune`, message)];
}

/** Tuning replaces the whole list, so the flags repeat the headers that it already has. */
function headerFlags(tuning: JsonObject, setting: string, wanted: readonly string[]): string {
  const missing = wanted.filter((name) => !lets(tuning[setting], name));
  return listFlags(setting, [...textsOf(tuning[setting]), ...missing]);
}

function listFlags(setting: string, names: readonly string[]): string {
  return names.map((name) => `-${setting.replaceAll("_", "-")}=${shellWord(name)}`).join(" ");
}

function lets(names: JsonObject[string] | undefined, header: string): boolean {
  return textsOf(names).some((name) => name.toLowerCase() === header.toLowerCase());
}

/** Names of the response headers of an unauthenticated request; none if it fails. */
export async function headersOf(client: VaultClient, path: string): Promise<string[]> {
  const request = { method: "GET", path, expected: () => true };
  const { status, headers } = await client.with({ token: undefined }).responseHead(request);
  return status < 400 ? Object.keys(headers).map((name) => name.toLowerCase()) : [];
}
