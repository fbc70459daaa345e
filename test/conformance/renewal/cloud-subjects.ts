// Auth methods for workloads on a platform.
import { alicloudLoginEngine } from "#auth/alicloud/alicloud-login-engine.ts";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { azureLoginEngine } from "#auth/azure/azure-login-engine.ts";
import { gcpLoginEngine } from "#auth/gcp/gcp-login-engine.ts";
import { kubernetesEngine } from "#auth/kubernetes/kubernetes-engine.ts";
import { aliCloudRequest } from "#integrations/clouds/alicloud/alicloud-request.ts";
import { signedIdentity } from "#integrations/clouds/aws/signed-identity.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { FakeEc2 } from "#test/aws/fake-ec2.ts";
import { APPLICATION, ORIGINS as AZURE, FakeTenant, RESOURCE, TENANT } from "#test/azure/fake-tenant.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";
import { ACCOUNT, FakeGoogle, ORIGINS as GOOGLE } from "#test/gcp/fake-google.ts";
import { Mount, type Subjects } from "./subject.ts";

const INSTANCE = "i-0123456789abcdef0";
const USER = "arn:aws:iam::123456789012:user/ann";
/** Shared, because their RSA keys take a while to generate. */
const [ec2, tenant, google] = await Promise.all([FakeEc2.start(), FakeTenant.start(), FakeGoogle.start()]);

export async function stopClouds(): Promise<void> {
  await tenant[Symbol.asyncDispose]();
  await google[Symbol.asyncDispose]();
}

function respondingWith(text: string): Partial<Egress> {
  return { exchange: async () => ({ status: 200, headers: {}, bytes: utf8(text) }) };
}

export const CLOUD_SUBJECTS: Subjects = {
  async alicloud() {
    const Arn = "acs:ram::1:assumed-role/web/i-1";
    const session = {
      AccountId: "1",
      Arn,
      IdentityType: "AssumedRoleUser",
      PrincipalId: "2:i-1",
      RoleId: "2",
    };
    const mount = await Mount.of(alicloudLoginEngine, respondingWith(JSON.stringify(session)));
    const url = "https://sts.aliyuncs.com/";
    const call = { url, action: "GetCallerIdentity", version: "2015-04-01", parameters: {} };
    const key = { accessKeyId: "STS.web", accessKeySecret: "secret", securityToken: undefined };
    const signed = `${url}?${utf8Text(aliCloudRequest(call, Date.now(), key).body ?? utf8(""))}`;
    return {
      ...(await mount.role("role/web", { arn: "acs:ram::1:role/web" }, { arn: "acs:ram::2:role/web" })),
      login: ["login", { identity_request_url: btoa(signed), identity_request_headers: btoa("{}") }],
    };
  },

  async "aws (EC2)"() {
    ec2.run(INSTANCE);
    const mount = await Mount.of(awsLoginEngine, ec2.egress());
    await mount.write("config/client", { access_key: "AKIDTEST", secret_key: "secret" });
    await mount.write("config/certificate/test", { aws_public_cert: ec2.certificatePem, type: "identity" });
    return {
      ...(await mount.role(
        "role/web",
        { auth_type: "ec2", bound_ami_id: "ami-1" },
        { bound_ami_id: "ami-2" },
      )),
      login: ["login", { role: "web", ...(await ec2.proofOf(INSTANCE)) }],
      removed: () => ec2.instances.delete(INSTANCE),
    };
  },

  async "aws (IAM)"() {
    const result = `<Arn>${USER}</Arn><UserId>AIDA1</UserId><Account>123456789012</Account>`;
    const xml = `<GetCallerIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><GetCallerIdentityResult>${result}</GetCallerIdentityResult></GetCallerIdentityResponse>`;
    const mount = await Mount.of(awsLoginEngine, respondingWith(xml));
    const key = { accessKeyId: "AKIDTEST", secretAccessKey: "secret", sessionToken: undefined };
    const role = { bound_iam_principal_arn: USER, resolve_aws_unique_ids: false };
    return {
      ...(await mount.role("role/web", role, { bound_iam_principal_arn: `${USER}2` })),
      login: [
        "login",
        { role: "web", ...(await signedIdentity(key, { region: "", serverId: "" }, Date.now())) },
      ],
    };
  },

  async azure() {
    const mount = await Mount.of(azureLoginEngine, standIn(AZURE, tenant.address));
    await mount.write("config", { tenant_id: TENANT, resource: RESOURCE, ...APPLICATION });
    const role = { bound_service_principal_ids: "ann" };
    return {
      ...(await mount.role("role/web", role, { bound_service_principal_ids: "bob" })),
      login: ["login", { role: "web", jwt: await tenant.tokenOf("ann") }],
    };
  },

  async gcp(t) {
    const mount = await Mount.of(gcpLoginEngine, standIn(GOOGLE, google.address));
    await mount.write("config", { credentials: google.keyFile });
    const role = { type: "iam", bound_service_accounts: ACCOUNT.email };
    const account = `iam.googleapis.com/v1/projects/-/serviceAccounts/${encodeURIComponent(ACCOUNT.email)}`;
    t.after(() => google.things.set(account, ACCOUNT));
    return {
      ...(await mount.role("role/web", role, { bound_service_accounts: "other" })),
      login: ["login", { role: "web", jwt: await google.signedByRobot() }],
      removed: () => google.things.delete(account),
    };
  },

  async kubernetes(t) {
    const cluster = await FakeKubernetesCluster.start();
    t.after(() => cluster[Symbol.asyncDispose]());
    cluster.addAccount("shop", "web");
    const mount = await Mount.of(kubernetesEngine, connectOnlyTo([cluster.url]));
    await mount.write("config", {
      kubernetes_host: cluster.url,
      kubernetes_ca_cert: cluster.caPem,
      token_reviewer_jwt: await cluster.reviewerToken(),
    });
    const role = { bound_service_account_names: "web", bound_service_account_namespaces: "shop" };
    return {
      ...(await mount.role("role/web", role, { bound_service_account_names: "worker" })),
      login: ["login", { role: "web", jwt: await cluster.token("shop", "web") }],
      removed: () => cluster.deleteAccount("shop", "web"),
    };
  },
};
