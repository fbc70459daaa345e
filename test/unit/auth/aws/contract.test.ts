import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { awsEverywhere } from "#test/aws/aws-in-process.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const bound = {
  bound_iam_principal_arn: "arn:aws:iam::123456789012:role/web",
  resolve_aws_unique_ids: false,
};

runEngineContract({
  name: "aws logins",
  engine: awsLoginEngine,
  mount: { path: "auth/aws/", type: "aws" },
  egress: awsEverywhere,
  samples: {
    ...bound,
    role: "web",
    iam_alias: "role_id",
    iam_server_id_header_value: "vault.example",
    token_ttl: 60,
  },
  forms: {
    "config/sts/:account_id": { body: { sts_role: "arn:aws:iam::123456789012:role/login" } },
    "config/certificate/:cert_name": { body: { aws_public_cert: (await TestAuthority.root()).own.pem } },
  },
  async prepare(core) {
    await core.post("auth/aws/config/client", { iam_server_id_header_value: "vault.example" });
    await core.post("auth/aws/role/web", bound);
  },
});
