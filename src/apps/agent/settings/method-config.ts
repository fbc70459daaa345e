// The block `config` of each auth method. Credentials are in files: the configuration has no passwords.

import { CATALOG } from "#config/builtins/catalog.ts";
import { ALICLOUD_CREDENTIAL_KEYS } from "#integrations/cloud-config/alicloud-credentials.ts";
import { AWS_CREDENTIAL_KEYS } from "#integrations/cloud-config/aws-credentials.ts";
import {
  filledByForeign,
  ignored,
  type KeyTable,
  type StanzaShape,
  used,
} from "#lib/config-reader/key-table.ts";
import type { AgentSetting, LoginDescription, LoginField } from "#sdk/logical/description.ts";
import {
  AZURE_IDENTITY_KEYS,
  AZURE_SOURCE_KEYS,
  GCP_IDENTITY_KEYS,
  GCP_SOURCE_KEYS,
} from "./token-clouds.ts";

/** The client certificate of the method cert. */
const CERTIFICATE_KEYS = {
  client_cert: used("PEM client certificate file.", { defaultValue: "as in `vault`" }),
  client_key: used("PEM file with the client certificate's private key.", { defaultValue: "as in `vault`" }),
  ca_cert: used("PEM file with the CA certificates to trust. Ignored with `tls_skip_verify`.", {
    defaultValue: "as in `vault`",
  }),
  reload: ignored("the files are reread at each login"),
  reload_period: ignored("the files are reread at each login"),
};

/** A login with AWS credentials, which have the same sources as those of a seal. */
const AWS_KEYS = {
  role: used("Role to log in with."),
  type: used('`"iam"` (access keys) or `"ec2"` (instance identity document).', {
    defaultValue: '"iam"',
  }),
  header_value: used("Value of the signed `X-Vault-AWS-IAM-Server-ID` header."),
  region: used("STS region.", { defaultValue: '"us-east-1"' }),
  credential_poll_interval: ignored("credentials are reread at each login"),
  nonce: used("For `ec2`: a secret string that must stay the same across restarts.", {
    defaultValue: "generated at each start",
  }),
};

const ALICLOUD_KEYS = {
  role: used("Role to log in with."),
  region: used("STS region.", { defaultValue: "the global endpoint" }),
  credential_poll_interval: ignored("credentials are reread at each login"),
};

export const ALICLOUD_ALIASES = {
  access_secret: used("Vault's name for `secret_key`.", { secret: true }),
  access_token: used("Vault's name for `security_token`.", { secret: true }),
};

const ALICLOUD_SESSION_NAME = used("Session name shown in ActionTrail.", {
  defaultValue: '"coffer-agent"',
  ...filledByForeign("ALIBABA_CLOUD_ROLE_SESSION_NAME"),
});

const AWS_SESSION_NAME = used("Session name shown in CloudTrail.", {
  defaultValue: '"coffer-agent"',
  ...filledByForeign("AWS_ROLE_SESSION_NAME"),
});

export interface AgentMethod {
  readonly shape: StanzaShape;
  readonly optional: ReadonlySet<string>;
  /** Parameters of the login; empty for a token file. */
  readonly fields: readonly LoginField[];
  /** The cloud whose identity the login proves. */
  readonly cloud?: "aws" | "alicloud" | "azure" | "gcp";
}

export const AGENT_METHODS: ReadonlyMap<string, AgentMethod> = new Map([
  [
    "token_file",
    {
      shape: {
        title: 'auto_auth.method "token_file" { config }',
        description: "Reads an existing token from a file.",
        keys: { token_file_path: used("File with the token.") },
      },
      optional: new Set<string>(),
      fields: [],
    },
  ],
  [
    "aws",
    {
      shape: {
        title: 'auto_auth.method "aws" { config }',
        description: "Logs in as an AWS IAM user, role or EC2 instance.",
        keys: { ...AWS_KEYS, ...AWS_CREDENTIAL_KEYS, role_session_name: AWS_SESSION_NAME },
      },
      optional: new Set(["type", "header_value", "region", "nonce", ...Object.keys(AWS_CREDENTIAL_KEYS)]),
      fields: [],
      cloud: "aws",
    },
  ],
  [
    "alicloud",
    {
      shape: {
        title: 'auto_auth.method "alicloud" { config }',
        description: "Logs in as an Alibaba Cloud RAM role.",
        keys: {
          ...ALICLOUD_KEYS,
          ...ALICLOUD_CREDENTIAL_KEYS,
          ...ALICLOUD_ALIASES,
          role_session_name: ALICLOUD_SESSION_NAME,
        },
      },
      optional: new Set(["region", ...Object.keys(ALICLOUD_CREDENTIAL_KEYS)]),
      fields: [],
      cloud: "alicloud",
    },
  ],
  [
    "azure",
    {
      shape: {
        title: 'auto_auth.method "azure" { config }',
        description: "Logs in as an Azure managed identity or application.",
        keys: { ...AZURE_IDENTITY_KEYS, ...AZURE_SOURCE_KEYS },
      },
      optional: new Set(["client_id", "object_id", "scope"]),
      fields: [],
      cloud: "azure",
    },
  ],
  [
    "gcp",
    {
      shape: {
        title: 'auto_auth.method "gcp" { config }',
        description: "Logs in as a Google Cloud instance or service account.",
        keys: { ...GCP_IDENTITY_KEYS, ...GCP_SOURCE_KEYS },
      },
      optional: new Set(["service_account"]),
      fields: [],
      cloud: "gcp",
    },
  ],
  ...CATALOG.flatMap(({ type, login }): [string, AgentMethod][] =>
    login && !login.isNotForAgents ? [[type, methodOf(type, login)]] : [],
  ),
]);

function methodOf(type: string, { summary, fields, isByCertificate }: LoginDescription): AgentMethod {
  const settings = fields.flatMap(({ help, agent }) => (agent ? [{ help, ...agent }] : []));
  const keys = Object.assign({}, ...settings.map(keysOf), isByCertificate ? CERTIFICATE_KEYS : {});
  const optional = settings.flatMap(({ key, isOptional, file }) => [
    ...(isOptional || file?.defaultPath !== undefined ? [key] : []),
    ...(file?.wrappedAtKey !== undefined ? [file.wrappedAtKey] : []),
  ]);
  return {
    fields,
    optional: new Set([...optional, ...Object.keys(CERTIFICATE_KEYS)]),
    shape: { title: `auto_auth.method "${type}" { config }`, description: summary, keys },
  };
}

function keysOf({ key, help = "", defaultValue, file }: AgentSetting): KeyTable {
  const standard = file?.defaultPath === undefined ? defaultValue : `"${file.defaultPath}"`;
  const { removeKey, removeTargetKey, periodKey, wrappedAtKey } = file ?? {};
  return {
    [key]: used(help, standard === undefined ? {} : { defaultValue: standard }),
    ...(removeKey && { [removeKey]: used("Delete the file after reading it.", { defaultValue: "true" }) }),
    ...(removeTargetKey && {
      [removeTargetKey]: used("Delete a symbolic link's target instead of the link.", {
        defaultValue: "false",
      }),
    }),
    ...(periodKey && { [periodKey]: ignored("the file is read at each login") }),
    ...(wrappedAtKey && {
      [wrappedAtKey]: used("Expect a wrapping token created at this path."),
    }),
  };
}
