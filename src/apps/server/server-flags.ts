import { flagSection } from "#lib/base/flags/describe-flags.ts";
import { namesFlag, switchFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { parseOnlyFlags } from "#lib/base/flags/parse-flags.ts";

const LOG_FLAGS = {
  "log-level": textFlag("trace, debug, info, warn or error."),
  "log-format": textFlag("standard or json."),
  "log-file": textFlag("Write the log to this file."),
  "log-rotate-bytes": textFlag("Size at which the log file is rotated."),
  "log-rotate-duration": textFlag("Time after which the log file is rotated."),
  "log-rotate-max-files": textFlag("Number of rotated files to keep; -1 for none."),
};

const FLAGS = {
  ...LOG_FLAGS,
  config: textsFlag("Configuration file or directory. Can be given multiple times."),
  "exit-on-core-shutdown": switchFlag("Accepted for compatibility."),
  dev: switchFlag("Run in development mode: in memory, unsealed, with one key and KV v2 at secret/."),
  "dev-root-token-id": textFlag("Root token ID in -dev mode."),
  "dev-listen-address": textFlag("Listen address in -dev mode. The default is 127.0.0.1:8200."),
  "dev-no-store-token": switchFlag("Do not store the -dev root token in the token helper."),
  "dev-no-kv": switchFlag("Do not mount KV at secret/."),
  "dev-kv-v1": switchFlag("Mount KV v1 instead of v2 at secret/."),
  "dev-tls": switchFlag("Like -dev, with TLS and a generated certificate."),
  "dev-tls-cert-dir": textFlag("Directory for the -dev-tls certificate."),
  "dev-tls-san": namesFlag("Additional host names for the -dev-tls certificate."),
};

export interface ServerFlags {
  config: readonly string[];
  /** Overrides of the configuration by name, such as `log-level`. */
  settings: Readonly<Record<string, string | undefined>>;
  dev: boolean;
  devRootTokenId: string | undefined;
  devListenAddress: string | undefined;
  devStoresToken: boolean;
  devKv: "1" | "2" | undefined;
  devTls: { directory: string | undefined; names: readonly string[] } | undefined;
  help: boolean;
}

/** @throws FlagError */
export function parseServerFlags(words: readonly string[]): ServerFlags {
  const { values, wantsHelp } = parseOnlyFlags(FLAGS, words);
  const logFlags = Object.keys(LOG_FLAGS) as (keyof typeof LOG_FLAGS)[];
  return {
    config: values.config,
    settings: Object.fromEntries(logFlags.map((name) => [name, values[name]])),
    dev: values.dev || values["dev-tls"],
    devRootTokenId: values["dev-root-token-id"],
    devListenAddress: values["dev-listen-address"],
    devStoresToken: !values["dev-no-store-token"],
    devKv: values["dev-no-kv"] ? undefined : values["dev-kv-v1"] ? "1" : "2",
    devTls: values["dev-tls"]
      ? { directory: values["dev-tls-cert-dir"], names: values["dev-tls-san"] }
      : undefined,
    help: wantsHelp,
  };
}

export function serverHelp(program: string): string {
  return `Usage: ${program} server [options]

  Starts a node. With a configuration:

      $ ${program} server -config=/etc/coffer.d/coffer.hcl

  For development only, in memory and unsealed:

      $ ${program} server -dev

${flagSection("Options", FLAGS)}`;
}
