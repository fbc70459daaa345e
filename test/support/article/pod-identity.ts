// IAM roles for service accounts (https://docs.aws.amazon.com/eks/latest/userguide/iam-roles-for-service-accounts.html):
// the webhook that gives a pod its token, and the check that STS makes of that token.
import { createLocalJWKSet, decodeJwt, jwtVerify } from "jose";
import { run } from "#test/kubernetes/node/chart-release.ts";
import { apply } from "./outside-names.ts";
import { trustedClaim } from "./role-policy.ts";

export const REGION = "eu-central-1";
export const ROLE_ARN = "arn:aws:iam::123456789012:role/coffer";
export const AUDIENCE = "sts.amazonaws.com";
const DIRECTORY = "/var/run/secrets/eks.amazonaws.com/serviceaccount";
export const TOKEN_FILE = `${DIRECTORY}/token`;
const NAMESPACE = "vault";

interface PodClaims {
  readonly "kubernetes.io": { readonly pod?: { readonly name: string } };
}

/** The trust policy of the role. */
export class RoleTrust {
  readonly #issuer: string;
  readonly #keys: ReturnType<typeof createLocalJWKSet>;
  #earliestMs = 0;

  private constructor(issuer: string, keys: string) {
    this.#issuer = issuer;
    this.#keys = createLocalJWKSet(JSON.parse(keys));
  }

  static async ofCluster(): Promise<RoleTrust> {
    const { issuer } = JSON.parse(await run("kubectl get --raw /.well-known/openid-configuration"));
    return new RoleTrust(issuer, await run("kubectl get --raw /openid/v1/jwks"));
  }

  /** @returns the name of the token's pod. @throws jose's errors */
  async verify(token: string): Promise<string> {
    const { payload } = await jwtVerify<PodClaims>(token, this.#keys, {
      issuer: this.#issuer,
      audience: trustedClaim("aud"),
      subject: trustedClaim("sub"),
      requiredClaims: ["exp"],
      currentDate: new Date(Math.max(Date.now(), this.#earliestMs)),
    });
    return payload["kubernetes.io"].pod?.name ?? "";
  }

  /** Advances the check's clock to the moment when these tokens have expired, and later ones have not. */
  expire(tokens: readonly string[]): void {
    this.#earliestMs = Math.max(...tokens.map((token) => (decodeJwt(token).exp ?? 0) * 1000));
  }
}

/** Needs the namespace. @param caPem of the webhook and of the other mocks */
export function registerWebhook(url: string, caPem: string): Promise<void> {
  const webhook = {
    name: "pod-identity-webhook.amazonaws.com",
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    clientConfig: { url, caBundle: Buffer.from(caPem).toString("base64") },
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": NAMESPACE } },
    rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }],
  };
  return apply(
    {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "mock-ca", namespace: NAMESPACE },
      data: { caPem },
    },
    {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingWebhookConfiguration",
      metadata: { name: "pod-identity-webhook" },
      webhooks: [webhook],
    },
  );
}

/** @returns the response to an AdmissionReview */
export async function admitPod(review: string): Promise<string> {
  const { apiVersion, kind, request } = JSON.parse(review);
  const account = request.object.spec.serviceAccountName;
  const { metadata } = JSON.parse(await run(`kubectl -n ${NAMESPACE} get serviceaccount ${account} -o json`));
  const role: string | undefined = metadata.annotations?.["eks.amazonaws.com/role-arn"];
  const patch = role && { patchType: "JSONPatch", patch: btoa(JSON.stringify(identityPatch(role))) };
  return JSON.stringify({ apiVersion, kind, response: { uid: request.uid, allowed: true, ...patch } });
}

function identityPatch(role: string): object[] {
  const name = "aws-iam-token";
  const variables = {
    AWS_STS_REGIONAL_ENDPOINTS: "regional",
    AWS_DEFAULT_REGION: REGION,
    AWS_REGION: REGION,
    AWS_ROLE_ARN: role,
    AWS_WEB_IDENTITY_TOKEN_FILE: TOKEN_FILE,
    // EKS adds neither: pods trust the mocks, and never ask for an instance's identity.
    SSL_CERT_FILE: `${DIRECTORY}/caPem`,
    AWS_EC2_METADATA_DISABLED: "true",
  };
  const sources = [
    { serviceAccountToken: { audience: AUDIENCE, expirationSeconds: 86_400, path: "token" } },
    { configMap: { name: "mock-ca" } },
  ];
  const add = (list: string, value: object) => ({ op: "add", path: `/spec/${list}/-`, value });
  return [
    add("volumes", { name, projected: { sources } }),
    add("containers/0/volumeMounts", { name, mountPath: DIRECTORY, readOnly: true }),
    ...Object.entries(variables).map(([key, value]) => add("containers/0/env", { name: key, value })),
  ];
}
