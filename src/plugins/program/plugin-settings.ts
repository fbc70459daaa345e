// Protocol versions and environment variables for the two types of plugins.
import { VAULT_VERSION } from "#lib/base/version.ts";

export type PluginKind = "backend" | "database";

interface KindRules {
  /** Without this variable, a plugin prints that it must not be run directly, and exits. */
  readonly cookie: readonly [name: string, value: string];
  readonly protocols: readonly string[];
}

export const KINDS: Readonly<Record<PluginKind, KindRules>> = {
  backend: { cookie: ["VAULT_BACKEND_PLUGIN", "6669da05-b1c8-4f49-97d9-c8e5bed98e20"], protocols: ["5"] },
  database: {
    cookie: ["VAULT_DATABASE_PLUGIN", "926a0820-aea2-be28-51d6-83cdf00e8edb"],
    protocols: ["5", "6"],
  },
};

/** Variables passed on from the server's environment. Others may contain tokens and keys. */
const PASSED_ON = [
  "PATH",
  "HOME",
  "LANG",
  "TZ",
  "HTTP_PROXY",
  "HTTPS_PROXY",
  "NO_PROXY",
  "http_proxy",
  "https_proxy",
  "no_proxy",
  "SSL_CERT_FILE",
  "SSL_CERT_DIR",
];

export interface EnvironmentInput {
  readonly kind: PluginKind;
  /** `NAME=value`, from the plugin catalog. */
  readonly env: readonly string[];
  readonly certificatePem: string;
  /** Directory for sockets. */
  readonly folder: string;
  /** `undefined`: that of the server. */
  readonly home?: string | undefined;
}

export function environmentOf(
  { kind, env, certificatePem, folder, home }: EnvironmentInput,
  own: NodeJS.ProcessEnv,
): Record<string, string> {
  const { cookie, protocols } = KINDS[kind];
  const passedOn = PASSED_ON.flatMap((name): [string, string][] => {
    const value = own[name];
    return value === undefined ? [] : [[name, value]];
  });
  const given = env.map((entry): [string, string] => {
    const end = entry.indexOf("=");
    return [entry.slice(0, end), entry.slice(end + 1)];
  });
  // Plugins built with OpenBao's SDK read BAO_ first, those built with Vault's SDK only VAULT_.
  const ofSdk = ["VAULT", "BAO"].flatMap((prefix): [string, string][] => [
    [`${prefix}_VERSION`, VAULT_VERSION],
    [`${prefix}_PLUGIN_AUTOMTLS_ENABLED`, "true"],
    [`${prefix}_PLUGIN_METADATA_MODE`, "false"],
  ]);
  return Object.fromEntries([
    ...passedOn,
    ...(home === undefined ? [] : [["HOME", home] as const]),
    ...given,
    ...ofSdk,
    [...cookie],
    ["PLUGIN_PROTOCOL_VERSIONS", protocols.join(",")],
    ["PLUGIN_CLIENT_CERT", certificatePem],
    ["PLUGIN_UNIX_SOCKET_DIR", folder],
    // For older plugins, which do not know that variable.
    ["TMPDIR", folder],
  ]);
}
