// aws passes the contract tests of all engines. Answers of two cores are compared, so names are not random here.
import { awsEngine } from "#engines/aws/aws-engine.ts";
import { awsEverywhere } from "#test/aws/aws-in-process.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const root = {
  access_key: "AKIDEXAMPLE",
  secret_key: "root-secret",
  username_template: "{{.PolicyName}}-user",
};
const role = { credential_type: "iam_user", policy_document: "{}" };
const robot = { username: "robot", rotation_period: "1h" };

runEngineContract({
  name: "aws",
  engine: awsEngine,
  mount: { path: "aws/", type: "aws" },
  egress: awsEverywhere,
  samples: { ...root, ...role, ...robot, name: "main", lease: "30m", lease_max: "1h" },
  async prepare(core) {
    await core.post("aws/config/root", root);
    await core.post("aws/config/lease", { lease: "30m", lease_max: "1h" });
    await core.post("aws/roles/main", role);
    await core.post("aws/static-roles/main", robot);
  },
});
