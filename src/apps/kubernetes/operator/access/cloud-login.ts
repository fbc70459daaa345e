// Logins with the AWS or Google Cloud role of a Kubernetes service account, with keys from a Secret, or with
// the operator's own role.
import { withCloud } from "#apps/agent/login/cloud-login.ts";
import { awsCredentialsOf } from "#config/cloud-credentials.ts";
import { type AwsIdentity, type AwsLogin, proveAwsLogin } from "#integrations/clouds/aws/login-identity.ts";
import {
  type GcpIdentity,
  type GkeCluster,
  signedGcpLogin,
} from "#integrations/clouds/gcp/login-identity.ts";
import type { ClusterClient } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import { loginWith, type ServerAccess } from "./server-access.ts";

const SESSION_NAME = "coffer-secrets-operator";
const TOKEN_SECONDS = 3600;
const GOOGLE_METADATA = "http://metadata.google.internal";

export interface CloudRole {
  /** Of the auth method. */
  readonly mount: string;
  /** Of the auth method, not of the cloud. */
  readonly role: string;
}

/** A service account of Kubernetes. */
export interface Account {
  readonly namespace: string;
  readonly name: string;
  readonly audiences?: readonly string[] | undefined;
}

export interface AwsOptions extends Partial<Omit<AwsLogin, "identity">> {
  readonly identity: () => Promise<AwsIdentity>;
}

export function awsLogin({ mount, role }: CloudRole, options: AwsOptions): ServerAccess["logIn"] {
  const { region = "", serverId = "", stsEndpoint = "", sessionName = SESSION_NAME } = options;
  return loginWith(`${mount}/login`, async () => {
    const identity = await options.identity();
    const login = { identity, region, serverId, stsEndpoint, sessionName, role: options.role };
    return { role, ...(await withCloud((context) => proveAwsLogin(login, context))) };
  });
}

/** The role in the annotation of the service account, as EKS defines it. @throws Rejection */
export async function roleOfAccount(cluster: ClusterClient, account: Account): Promise<AwsIdentity> {
  const annotations = await annotationsOf(cluster, account);
  const roleArn = annotations["eks.amazonaws.com/role-arn"];
  if (!roleArn) throw missing(account, "eks.amazonaws.com/role-arn");
  const audience = annotations["eks.amazonaws.com/audience"] || "sts.amazonaws.com";
  const expirationSeconds = Number(annotations["eks.amazonaws.com/token-expiration"]) || TOKEN_SECONDS;
  const audiences = account.audiences?.length ? account.audiences : [audience];
  const token = await cluster.tokenOf(account.namespace, account.name, { audiences, expirationSeconds });
  return { kind: "role", roleArn, token };
}

/** From the operator's environment or machine. */
export function ownAwsIdentity(): AwsIdentity {
  const given = { values: {}, environment: process.env, sessionName: SESSION_NAME };
  return { kind: "own", settings: awsCredentialsOf(given) };
}

export function gcpLogin(
  { mount, role }: CloudRole,
  identity: () => Promise<GcpIdentity>,
): ServerAccess["logIn"] {
  const { GCE_METADATA_HOST: host } = process.env;
  const metadataAddress = host ? `http://${host}` : GOOGLE_METADATA;
  return loginWith(`${mount}/login`, async () => {
    const login = { identity: await identity(), role, metadataAddress };
    return { role, jwt: await withCloud((context) => signedGcpLogin(login, context)) };
  });
}

/** The Google service account in the annotation of the Kubernetes one. @throws Rejection */
export async function gkeIdentity(
  client: ClusterClient,
  account: Account,
  cluster: Partial<GkeCluster>,
): Promise<GcpIdentity> {
  const email = (await annotationsOf(client, account))["iam.gke.io/gcp-service-account"];
  if (!email) throw missing(account, "iam.gke.io/gcp-service-account");
  const tokenFor = (audience: string) =>
    client.tokenOf(account.namespace, account.name, {
      audiences: [audience],
      expirationSeconds: TOKEN_SECONDS,
    });
  return { kind: "cluster", email, tokenFor, cluster };
}

async function annotationsOf(
  cluster: ClusterClient,
  { namespace, name }: Account,
): Promise<Readonly<Record<string, string>>> {
  const found = await cluster.serviceAccount(namespace, name);
  if (found) return found.metadata.annotations ?? {};
  throw new Rejection("VaultClientConfigError", `there is no ServiceAccount ${namespace}/${name}`);
}

function missing({ namespace, name }: Account, annotation: string): Rejection {
  return new Rejection(
    "VaultClientConfigError",
    `the ServiceAccount ${namespace}/${name} has no annotation ${annotation}`,
  );
}
