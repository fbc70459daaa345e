// The environment of an injected agent.
import { type Annotations, nonEmpty } from "./annotations.ts";
import type { EnvironmentVariable, Pod } from "./pod.ts";

const AWS_VARIABLES = ["AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_DEFAULT_REGION", "AWS_REGION"];

export interface EnvironmentOptions {
  readonly annotations: Annotations;
  readonly pod: Pod;
  /** PEM of the authorities that signed the server's certificate. */
  readonly serverCa: string;
  /** `undefined`: it is in files of a configmap. */
  readonly config: object | undefined;
}

export function agentEnvironment(options: EnvironmentOptions): EnvironmentVariable[] {
  const { annotations, serverCa, config, pod } = options;
  const texts = {
    ...nonEmpty({
      GOMAXPROCS: annotations.text("go-max-procs"),
      VAULT_CLIENT_TIMEOUT: annotations.text("client-timeout"),
      VAULT_MAX_RETRIES: annotations.text("client-max-retries"),
      VAULT_LOG_LEVEL: annotations.text("log-level"),
      VAULT_LOG_FORMAT: annotations.text("log-format"),
      HTTPS_PROXY: annotations.text("proxy-address"),
      VAULT_CACERT_BYTES: serverCa,
    }),
    ...(config
      ? { VAULT_CONFIG: Buffer.from(JSON.stringify(config)).toString("base64") }
      : serverVariables(annotations)),
    ...(annotations.text("auth-type") === "aws" && awsVariables(annotations, pod)),
  };
  return [
    fromField("NAMESPACE", "metadata.namespace"),
    fromField("HOST_IP", "status.hostIP"),
    fromField("POD_IP", "status.podIP"),
    ...Object.entries(texts).map(([name, value]) => ({ name, value })),
  ];
}

/** The files of a configmap need not say which server there is. */
function serverVariables(annotations: Annotations): Readonly<Record<string, string>> {
  return {
    ...nonEmpty({
      VAULT_ADDR: annotations.text("service"),
      VAULT_CACERT: annotations.text("ca-cert"),
      VAULT_CAPATH: annotations.text("ca-key"),
      VAULT_CLIENT_CERT: annotations.text("client-cert"),
      VAULT_CLIENT_KEY: annotations.text("client-key"),
      VAULT_TLS_SERVER_NAME: annotations.text("tls-server-name"),
    }),
    VAULT_SKIP_VERIFY: String(annotations.flag("tls-skip-verify")),
  };
}

/** The variables by which EKS gives a pod a role of AWS. Each comes from the first container that has it. */
function awsVariables(annotations: Annotations, pod: Pod): Readonly<Record<string, string>> {
  const known = pod.containers
    .flatMap(({ env }) => env ?? [])
    .filter(({ name }) => AWS_VARIABLES.includes(name));
  const region = annotations.text("auth-config-region");
  return {
    ...Object.fromEntries(known.reverse().map(({ name, value = "" }) => [name, value])),
    ...(region !== "" && { AWS_REGION: region }),
  };
}

function fromField(name: string, fieldPath: string): EnvironmentVariable {
  return { name, valueFrom: { fieldRef: { fieldPath } } };
}
