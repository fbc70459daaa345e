// What a container runs, by the contract of Vault's image: commands without `vault` before them, settings and addresses from the
// environment.

export type Environment = Readonly<Record<string, string | undefined>>;

export const CONFIG_FOLDER = "/vault/config";
const COMMANDS = new Set(
  `access activity agent agent-inject audit auth broker chaos config csi debug delete events export import
  kubernetes kv lease list local login monitor namespace operator patch path-help pki plugin policy print
  proxy read recover secrets secrets-operator server setup ssh status token transit unwrap version
  version-history write`.split(/\s+/),
);

export function withProgram(words: readonly string[]): string[] {
  const [first = ""] = words;
  // Vault's chart starts the provider of the CSI driver by its flags alone.
  if (first.startsWith("--endpoint=")) return ["vault", "csi", ...words];
  return first.startsWith("-") || COMMANDS.has(first) ? ["vault", ...words] : [...words];
}

/** Addresses of network interfaces, which the server looks up. */
export function withAddresses(environment: Environment): Environment {
  const { VAULT_REDIRECT_INTERFACE, VAULT_CLUSTER_INTERFACE, VAULT_REDIRECT_ADDR, VAULT_CLUSTER_ADDR } =
    environment;
  const addressAt = (name: string) => `{{ GetInterfaceIP "${name}" }}`;
  return {
    ...environment,
    ...(VAULT_REDIRECT_INTERFACE && {
      VAULT_API_ADDR: VAULT_REDIRECT_ADDR || `http://${addressAt(VAULT_REDIRECT_INTERFACE)}:8200`,
    }),
    ...(VAULT_CLUSTER_INTERFACE && {
      VAULT_CLUSTER_ADDR: VAULT_CLUSTER_ADDR || `https://${addressAt(VAULT_CLUSTER_INTERFACE)}:8201`,
    }),
  };
}

export function startsServer([program, command]: readonly string[]): boolean {
  return (program === "vault" || program === "bao" || program === "coffer") && command === "server";
}

export interface ServerSettings {
  readonly environment: Environment;
  /** The file with VAULT_LOCAL_CONFIG, if it could not be kept in the folder. */
  readonly localConfig: string | undefined;
  readonly isFolderEmpty: boolean;
}

export function withSettings(words: readonly string[], settings: ServerSettings): string[] {
  const { environment, localConfig, isFolderEmpty } = settings;
  const { VAULT_DEV_LISTEN_ADDRESS, VAULT_DEV_ROOT_TOKEN_ID } = environment;
  const [program = "vault", command = "server", ...flags] = words;
  // Given by the caller, as Vault's chart does, the folder need not be read as well.
  const hasConfig = flags.some((flag) => /^--?config(=|$)/.test(flag));
  const isDev = flags.some((flag) => /^--?dev(-tls)?$/.test(flag));
  return [
    program,
    command,
    ...(hasConfig || isFolderEmpty ? [] : [`-config=${CONFIG_FOLDER}`]),
    ...(isDev && VAULT_DEV_ROOT_TOKEN_ID ? [`-dev-root-token-id=${VAULT_DEV_ROOT_TOKEN_ID}`] : []),
    ...(isDev ? [`-dev-listen-address=${VAULT_DEV_LISTEN_ADDRESS || "0.0.0.0:8200"}`] : []),
    ...(localConfig === undefined ? [] : [`-config=${localConfig}`]),
    ...flags,
  ];
}
