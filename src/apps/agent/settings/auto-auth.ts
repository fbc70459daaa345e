// auto_auth: the auth method of the agent, and the files that receive the token.

import {
  ALICLOUD_CREDENTIAL_KEYS,
  readAliCloudCredentials,
} from "#integrations/cloud-config/alicloud-credentials.ts";
import { AWS_CREDENTIAL_KEYS, readAwsCredentials } from "#integrations/cloud-config/aws-credentials.ts";
import { readSecretSource } from "#integrations/cloud-config/secret-source.ts";
import type { CloudCredentials } from "#integrations/clouds/login-proof.ts";
import { blocksOf, type HclBlock } from "#lib/base/hcl/hcl-block.ts";
import { hasOnlyBlocks, typedBlocks } from "#lib/base/hcl/typed-blocks.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { toFileMode } from "#lib/config-reader/convert-value.ts";
import { ignored, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { AGENT_METHODS, type AgentMethod, ALICLOUD_ALIASES } from "./method-config.ts";
import { readOne } from "./read-one.ts";
import {
  AZURE_SOURCE_KEYS,
  GCP_SOURCE_KEYS,
  readAzureLogin,
  readGcpLogin,
  type TokenCredentials,
} from "./token-clouds.ts";

export interface AutoAuthSettings {
  readonly method: LoginSettings;
  readonly sinks: readonly FileSinkSettings[];
}

export interface LoginSettings {
  readonly type: string;
  /** Without leading or trailing slashes: `auth/kubernetes`. It may start with a namespace. */
  readonly mountPath: string;
  readonly namespace: string | undefined;
  readonly minBackoffMs: number;
  readonly maxBackoffMs: number;
  readonly exitsOnError: boolean;
  /** The login returns a wrapping token with this TTL, for the sink. The agent never sees the token. */
  readonly wrapMs: number | undefined;
  /** By the keys of AGENT_METHODS. */
  readonly config: ReadonlyMap<string, string>;
  /** For the auth methods of clouds. */
  readonly credentials?: CloudCredentials | TokenCredentials | undefined;
}

export interface FileSinkSettings {
  readonly path: string;
  /** `undefined` keeps those of the existing file; a new one gets 0640. */
  readonly mode: number | undefined;
  /** Numbers; empty for the agent's own. */
  readonly user: string;
  readonly group: string;
  /** If set, the sink gets a wrapping token with this TTL. */
  readonly wrapMs: number | undefined;
  readonly encryption: EncryptionSettings | undefined;
}

/** How the token is encrypted for one reader, with Curve25519 and AES-GCM. */
export interface EncryptionSettings {
  /** File with the reader's public key. */
  readonly keyFile: string;
  /** The key is derived from the shared secret, instead of using it directly. */
  readonly derivesKey: boolean;
  readonly associatedData: string;
}

export const AUTO_AUTH = {
  title: "auto_auth",
  description: "Auto-auth method and token sinks.",
  keys: {
    method: used('Exactly one `method "TYPE"` block.'),
    sink: used('A `sink "file"` block. Repeatable.'),
    sinks: used("A list of sinks, or a block of `sink` blocks."),
    enable_reauth_on_new_credentials: ignored("credentials are reread at each login"),
  },
} satisfies StanzaShape;

export const AUTH_METHOD = {
  title: "auto_auth.method",
  description: "The auth method to log in with.",
  keys: {
    type: used("Alternative to the `method` label."),
    mount_path: used("Mount path of the auth method. It may start with a namespace.", {
      defaultValue: '"auth/TYPE"',
    }),
    namespace: used("Namespace of the auth method."),
    min_backoff: used("Initial delay after a failed login.", { defaultValue: '"1s"' }),
    max_backoff: used("Maximum delay.", { defaultValue: '"5m"' }),
    exit_on_err: used("Exit when a login fails.", { defaultValue: "false" }),
    config: used("Method-specific settings."),
    wrap_ttl: used("Response-wrap the token with this TTL. Allows one sink; the token is not renewed."),
  },
} satisfies StanzaShape;

export const FILE_SINK = {
  title: 'auto_auth.sink "file"',
  description: "A file that receives the token.",
  keys: {
    type: used("Alternative to the `sink` label."),
    config: used("A block with `path` and `mode`."),
    wrap_ttl: used("Write a single-use wrapping token with this TTL instead."),
    dh_type: used('Encrypt the file for one reader. Must be "curve25519".'),
    dh_path: used("JSON file with the reader's public key."),
    derive_key: used("Derive the key with HKDF (recommended).", {
      defaultValue: "false",
    }),
    aad: used("Additional authenticated data (AAD), required to decrypt."),
    aad_env_var: used("Environment variable with the AAD."),
  },
} satisfies StanzaShape;

export const FILE_SINK_CONFIG = {
  title: 'auto_auth.sink "file" { config }',
  description: "Sink file settings.",
  keys: {
    path: used("File path."),
    mode: used("File mode; 0 keeps the current mode.", { defaultValue: "0640" }),
    owner: used("Owner UID; -1 for the agent's."),
    group: used("Owner GID; -1 for the agent's."),
    uid: used("OpenBao's name for `owner`."),
    gid: used("OpenBao's name for `group`."),
  },
} satisfies StanzaShape;

const SESSION_NAME = "coffer-agent";
export const NEW_TOKEN_MODE = 0o640;

/** @returns a numeric ID, or "" for the agent's own */
function readOwner<Key extends string>(file: Stanza<Key>, key: Key, alias: Key): string {
  const [given, ofAlias] = [key, alias].map((name) => file.integer(name, { min: -1 }));
  const id = given ?? ofAlias ?? -1;
  if (ofAlias !== undefined && ofAlias !== id) file.error(alias, `conflicts with ${key}`);
  return id < 0 ? "" : String(id);
}

export function readAutoAuth(root: Stanza<"auto_auth">): AutoAuthSettings | undefined {
  return readOne(root, "auto_auth", AUTO_AUTH, (stanza) => {
    const methods = typedBlocks(stanza.blocks("method"));
    const sinks = typedBlocks([...stanza.blocks("sink"), ...stanza.blocks("sinks").flatMap(sinksIn)]);
    const [method] = methods;
    if (methods.length !== 1 || method === undefined) {
      stanza.error("method", methods.length === 0 ? "is missing" : "may be given only once");
      return undefined;
    }
    const login = stanza.child(
      AUTH_METHOD,
      { block: method, name: "method", field: "method" },
      readMethod(method),
    );
    return (
      login && { method: login, sinks: sinks.flatMap((sink, index) => readSink(stanza, sink, index) ?? []) }
    );
  });
}

/** Vault Agent accepts both `sinks = [{ sink = { type = … } }]` and `sinks = [{ type = … }]`. */
function sinksIn(block: HclBlock): HclBlock[] {
  return hasOnlyBlocks(block) ? block.object.items.flatMap((item) => blocksOf(item, 0)) : [block];
}

function readMethod({ labels }: HclBlock) {
  return (stanza: Stanza<keyof (typeof AUTH_METHOD)["keys"]>): LoginSettings | undefined => {
    stanza.word("type");
    const [label = ""] = labels;
    const type = AGENT_METHODS.has(label) ? label : label.replaceAll("-", "_");
    const known = AGENT_METHODS.get(type);
    const mount = stanza.word("mount_path");
    const minBackoffMs = stanza.durationMs("min_backoff") || 1000;
    const maxBackoffMs = stanza.durationMs("max_backoff") || 300_000;
    if (minBackoffMs > maxBackoffMs) stanza.error("min_backoff", "cannot be longer than max_backoff");
    const rest = {
      minBackoffMs,
      maxBackoffMs,
      namespace: stanza.word("namespace"),
      exitsOnError: stanza.flag("exit_on_err") ?? false,
      wrapMs: stanza.durationMs("wrap_ttl") || undefined,
    };
    if (type === "token_file" && rest.wrapMs !== undefined)
      stanza.error("wrap_ttl", "is rejected: token_file has no login response to wrap; set it in the sink");
    const block = stanza.block("config");
    if (known === undefined) {
      stanza.error("type", `must be one of ${[...AGENT_METHODS.keys()].join(", ")}`);
      return undefined;
    }
    const credentials = readMethodConfig(stanza, known, block);
    const given = withoutSlashes(mount ?? type);
    const mountPath = `/${given}`.includes("/auth/") ? given : `auth/${given}`;
    return { type, mountPath, ...credentials, ...rest };
  };
}

function readMethodConfig(
  method: Stanza<"config">,
  { shape, optional, cloud }: AgentMethod,
  block: HclBlock | undefined,
): Pick<LoginSettings, "config" | "credentials"> {
  const object = { kind: "object", items: [], position: method.positionOf("config") } as const;
  const given = block ?? { labels: [], object, position: object.position };
  return method.child(shape, { block: given, name: "config", field: "config" }, (stanza) => {
    const config = new Map<string, string>();
    const ofCloud = CLOUD_KEYS[cloud ?? "none"];
    for (const [key, { use }] of Object.entries(shape.keys)) {
      if (use !== "used" || key in ofCloud) continue;
      const isFlag = key.startsWith("remove_");
      const value = isFlag ? stanza.flag(key) : stanza.word(key);
      if (value !== undefined) config.set(key, String(value));
      else if (!isFlag && !optional.has(key) && !stanza.isWrong(key)) stanza.error(key, "is missing");
    }
    return {
      config,
      ...(cloud && { credentials: readCloudCredentials(stanza, cloud, config.get("region")) }),
    };
  });
}

const CLOUD_KEYS = {
  none: {},
  azure: AZURE_SOURCE_KEYS,
  gcp: GCP_SOURCE_KEYS,
  aws: AWS_CREDENTIAL_KEYS,
  alicloud: { ...ALICLOUD_CREDENTIAL_KEYS, ...ALICLOUD_ALIASES },
};

function readCloudCredentials(
  stanza: Stanza<string>,
  cloud: NonNullable<AgentMethod["cloud"]>,
  region: string | undefined,
): CloudCredentials | TokenCredentials {
  if (cloud === "azure") return readAzureLogin(stanza);
  if (cloud === "gcp") return readGcpLogin(stanza);
  if (cloud === "aws") {
    stanza.wordOf("type", ["iam", "ec2"]);
    return { cloud, ...readAwsCredentials(stanza, SESSION_NAME, region) };
  }
  const sts = `https://${region === undefined ? "sts" : `sts.${region}`}.aliyuncs.com`;
  const aliases = {
    secret: readSecretSource(stanza, "access_secret", undefined),
    securityToken: readSecretSource(stanza, "access_token", undefined),
  };
  return { cloud, ...readAliCloudCredentials(stanza, sts, SESSION_NAME, aliases) };
}

function readEncryption(sink: Stanza<keyof (typeof FILE_SINK)["keys"]>): EncryptionSettings | undefined {
  const type = sink.wordOf("dh_type", ["curve25519"]);
  const keyFile = sink.word("dh_path");
  const derivesKey = sink.flag("derive_key") ?? false;
  const text = sink.text("aad") ?? "";
  const variable = sink.word("aad_env_var");
  const given = variable === undefined ? undefined : sink.context.environment.exactly(variable)?.value;
  const associatedData = given ?? text;
  if (variable !== undefined && given === undefined)
    sink.error("aad_env_var", `names ${variable}, which is not set`);
  if (type !== undefined && keyFile !== undefined) return { keyFile, derivesKey, associatedData };
  const isAsked = type !== undefined || keyFile !== undefined || derivesKey || associatedData !== "";
  if (isAsked && !sink.isWrong("dh_type"))
    sink.error(
      type === undefined ? "dh_type" : "dh_path",
      "is missing: encryption requires dh_type and dh_path",
    );
  return undefined;
}

function readSink(autoAuth: Stanza<"sink">, sink: HclBlock, index: number): FileSinkSettings | undefined {
  return autoAuth.child(FILE_SINK, { block: sink, name: `sink[${index}]`, field: "sink" }, (stanza) => {
    stanza.word("type");
    const wrapMs = stanza.durationMs("wrap_ttl") || undefined;
    const encryption = readEncryption(stanza);
    const block = stanza.block("config");
    if (sink.labels[0] !== "file") stanza.error("type", 'must be "file"');
    if (block === undefined) stanza.error("config", "is missing: add a block with the file's path");
    if (block === undefined) return undefined;
    return stanza.child(FILE_SINK_CONFIG, { block, name: "config", field: "config" }, (file) => {
      const path = file.word("path");
      const mode = (file.value("mode", toFileMode) ?? NEW_TOKEN_MODE) || undefined;
      const [user, group] = [readOwner(file, "owner", "uid"), readOwner(file, "group", "gid")];
      if (path === undefined && !file.isWrong("path")) file.error("path", "is missing");
      return path === undefined ? undefined : { path, mode, user, group, wrapMs, encryption };
    });
  });
}
