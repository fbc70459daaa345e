// The variables and files of real pods and hosts. `~` stands for a temporary home directory.

export interface Choice {
  /** The source of the credentials. */
  readonly identity: string;
  /** The host that issued them; "": none was called. */
  readonly issuer: string;
  /** AWS only: the KMS host, and the region in the signature. */
  readonly endpoint?: string;
  readonly region?: string;
}

export interface Environment {
  readonly name: string;
  readonly cloud: "aws" | "alicloud";
  readonly variables: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string>>;
  /** What both sides must choose, so that two failures do not count as an agreement. */
  readonly identity: string;
  /** Where Coffer differs from the vendor's library, because released versions work this way. */
  readonly kept?: Partial<Choice>;
}

export const FILES = { token: "token-of-the-pod", "pod-identity": "token-of-the-agent" };

const inRegion = (region: string) => ({ AWS_REGION: region, AWS_DEFAULT_REGION: region });
const irsa = (region: string, partition = "aws") => ({
  ...inRegion(region),
  AWS_ROLE_ARN: `arn:${partition}:iam::123456789012:role/pod`,
  AWS_WEB_IDENTITY_TOKEN_FILE: "~/token",
  AWS_STS_REGIONAL_ENDPOINTS: "regional",
});
const EUROPE = inRegion("eu-central-1");
const IRSA = irsa("eu-central-1");
const POD_IDENTITY = {
  ...EUROPE,
  AWS_CONTAINER_CREDENTIALS_FULL_URI: "http://169.254.170.23/v1/credentials",
  AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: "~/pod-identity",
};
const KEYS = { AWS_ACCESS_KEY_ID: "variables", AWS_SECRET_ACCESS_KEY: "s" };
const FIPS = { AWS_USE_FIPS_ENDPOINT: "true" };
const profile = (name: string) => `[${name}]\naws_access_key_id = file-${name}\naws_secret_access_key = s\n`;
const SHARED = { ".aws/credentials": profile("default") + profile("prod") };

const aws = (
  name: string,
  identity: string,
  variables: Environment["variables"],
  more: Pick<Environment, "files" | "kept"> = {},
): Environment => ({ name, cloud: "aws", identity, variables, ...more });
const alicloud: typeof aws = (...given) => ({ ...aws(...given), cloud: "alicloud" });

const RRSA = {
  ALIBABA_CLOUD_ROLE_ARN: "acs:ram::1234567890:role/pod",
  ALIBABA_CLOUD_OIDC_PROVIDER_ARN: "acs:ram::1234567890:oidc-provider/ack",
  ALIBABA_CLOUD_OIDC_TOKEN_FILE: "~/token",
};
const STS_REGION = { ALIBABA_CLOUD_STS_REGION: "cn-hangzhou" };
const VPC = { ...STS_REGION, ALIBABA_CLOUD_VPC_ENDPOINT_ENABLED: "true" };
const RAM_KEYS = { ALIBABA_CLOUD_ACCESS_KEY_ID: "variables", ALIBABA_CLOUD_ACCESS_KEY_SECRET: "s" };
const INSTANCE = { identity: "instance", issuer: "169.254.169.254" };
const ECS_INSTANCE = { identity: "instance", issuer: "100.100.100.200" };

export const ENVIRONMENTS: readonly Environment[] = [
  aws("EKS with IRSA", "role-pod", IRSA),
  aws("EKS with IRSA in China", "role-pod", irsa("cn-northwest-1", "aws-cn")),
  aws("EKS with IRSA in GovCloud", "role-pod", irsa("us-gov-west-1", "aws-us-gov")),
  aws("EKS with IRSA and FIPS", "role-pod", { ...irsa("us-east-2"), ...FIPS }),
  aws("EKS with IRSA and FIPS in GovCloud", "role-pod", { ...irsa("us-gov-east-1", "aws-us-gov"), ...FIPS }),
  aws("EKS with IRSA and VPC endpoints", "role-pod", {
    ...IRSA,
    AWS_ENDPOINT_URL_STS: "https://vpce-1.sts.eu-central-1.vpce.amazonaws.com",
    AWS_ENDPOINT_URL_KMS: "https://vpce-2.kms.eu-central-1.vpce.amazonaws.com",
  }),
  aws("EKS with IRSA and keys from a Secret", "variables", { ...IRSA, ...KEYS }),
  aws("EKS with IRSA and empty key variables", "role-pod", {
    ...IRSA,
    ...{ AWS_ACCESS_KEY_ID: "", AWS_SECRET_ACCESS_KEY: "" },
  }),
  aws("EKS with Pod Identity", "container", POD_IDENTITY),
  aws("EKS with Pod Identity and IRSA", "role-pod", { ...POD_IDENTITY, ...IRSA }),
  aws("ECS task", "container", { ...EUROPE, AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: "/v2/credentials/1" }),
  aws("EC2 instance", "instance", EUROPE),
  aws("EC2 instance with a role ARN but no token", "instance", {
    ...EUROPE,
    AWS_ROLE_ARN: IRSA.AWS_ROLE_ARN,
  }),
  aws("EC2 instance with its metadata service disabled", "none", {
    ...EUROPE,
    AWS_EC2_METADATA_DISABLED: "true",
  }),
  aws("EC2 instance with a credentials file", "file-default", EUROPE, { files: SHARED }),
  aws("host with a session", "variables", { ...EUROPE, ...KEYS, AWS_SESSION_TOKEN: "t" }),
  aws(
    "host with a profile and its region",
    "file-prod",
    { AWS_PROFILE: "prod" },
    { files: { ...SHARED, ".aws/config": "[profile prod]\nregion = eu-west-3\n" } },
  ),
  aws(
    "host with a mounted credentials file",
    "file-default",
    { ...EUROPE, AWS_SHARED_CREDENTIALS_FILE: "~/mounted" },
    { files: { mounted: profile("default") } },
  ),
  // The library calls sts-fips.eu-central-1.amazonaws.com, which AWS does not have.
  aws(
    "EKS with IRSA and FIPS in Europe",
    "role-pod",
    { ...IRSA, ...FIPS },
    { kept: { issuer: "sts.eu-central-1.amazonaws.com" } },
  ),
  // The next two follow botocore's order, from which the JavaScript SDK differs.
  aws("EKS with IRSA and a credentials file", "file-default", IRSA, {
    files: SHARED,
    kept: { identity: "role-pod", issuer: "sts.eu-central-1.amazonaws.com" },
  }),
  aws(
    "host with keys and a profile",
    "file-prod",
    { ...EUROPE, ...KEYS, AWS_PROFILE: "prod" },
    { files: SHARED, kept: { identity: "variables" } },
  ),
  aws("EC2 instance with keys in the config file", "file-default", EUROPE, {
    files: { ".aws/config": profile("default") },
    kept: INSTANCE,
  }),
  aws(
    "host with one endpoint for all services",
    "variables",
    { ...EUROPE, ...KEYS, AWS_ENDPOINT_URL: "https://aws.example.com" },
    { kept: { endpoint: "kms.eu-central-1.amazonaws.com" } },
  ),
  aws(
    "host with dual-stack endpoints",
    "variables",
    { ...EUROPE, ...KEYS, AWS_USE_DUALSTACK_ENDPOINT: "true" },
    { kept: { endpoint: "kms.eu-central-1.amazonaws.com" } },
  ),

  alicloud("ACK with RRSA", "role-pod", { ...RRSA, ...STS_REGION }),
  alicloud("ACK with RRSA and a VPC endpoint", "role-pod", { ...RRSA, ...VPC }),
  alicloud("ACK with all of its webhook's variables", "role-pod", {
    ...{ ...RRSA, ...VPC },
    ALIBABA_CLOUD_STS_ENDPOINT: "sts-vpc.cn-hangzhou.aliyuncs.com",
  }),
  alicloud("ACK with RRSA and keys from a Secret", "variables", { ...RRSA, ...RAM_KEYS }),
  alicloud("ECS instance", "instance", {}),
  alicloud("ECS instance that names its role", "instance", { ALIBABA_CLOUD_ECS_METADATA: "node" }),
  alicloud("host with a session", "variables", { ...RAM_KEYS, ALIBABA_CLOUD_SECURITY_TOKEN: "t" }),
  alicloud("host with keys and a role ARN", "variables", {
    ...RAM_KEYS,
    ALIBABA_CLOUD_ROLE_ARN: RRSA.ALIBABA_CLOUD_ROLE_ARN,
  }),
  alicloud("ACK with RRSA and no STS region", "role-pod", RRSA, {
    kept: { issuer: "sts.cn-hangzhou.aliyuncs.com" },
  }),
  alicloud(
    "ECS instance with a credentials file",
    "file-default",
    {},
    {
      files: {
        ".alibabacloud/credentials":
          "[default]\ntype = access_key\naccess_key_id = file-default\naccess_key_secret = s\n",
      },
      kept: ECS_INSTANCE,
    },
  ),
  alicloud(
    "ECS instance with its metadata service disabled",
    "none",
    { ALIBABA_CLOUD_ECS_METADATA_DISABLED: "true" },
    { kept: ECS_INSTANCE },
  ),
];
