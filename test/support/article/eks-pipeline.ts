// What the pipeline's account of docs/kubernetes/eks.md can do with Terraform, and what it cannot.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import type { EksGuide } from "./eks-guide.ts";

const MODULE = "terraform/main.tf";
const LOG_IN =
  "export VAULT_TOKEN=$(vault login -token-only -method=userpass username=pipeline password=@pipeline-password)";
const LIMIT = "export VAULT_TOKEN=$(vault token create -policy=pipeline -ttl=20m -field=token)";
const TERRAFORM = "terraform -chdir=deploy/helm/eks/terraform";
const APPLY = `${TERRAFORM} apply -auto-approve`;
const NO_CHANGES = `${TERRAFORM} plan -detailed-exitcode`;
const SECRET = `resource "vault_kv_secret_v2" "other" {
  mount     = vault_mount.shop.path
  name      = "other/db"
  data_json = jsonencode({ password = "other" })
}
`;

function asPipeline(guide: EksGuide, ...commands: readonly string[]): Promise<string> {
  return guide.type(`(\n${[LOG_IN, ...commands].join("\n")}\n)`);
}

export async function checkPipeline(guide: EksGuide): Promise<void> {
  const limited = (...commands: string[]) => asPipeline(guide, LIMIT, ...commands);
  await limited(NO_CHANGES);
  const removeSecret = guide.edit(MODULE, /$/, SECRET);
  await limited(APPLY, NO_CHANGES);
  removeSecret();
  const correctName = guide.edit(MODULE, "orders = {", "order = {");
  await assert.rejects(limited(APPLY), /Instance cannot be destroyed/);
  correctName();
  // Terraform does not protect a resource whose block is gone.
  const restoreKey = guide.edit(MODULE, /^resource "vault_aws_secret_backend_static_role".*?^}/ms, "");
  await assert.rejects(limited(APPLY), /error deleting static role.*permission denied/s);
  restoreKey();
  await limited(APPLY, NO_CHANGES);
  for (const command of [
    "vault read aws/static-creds/orders",
    "vault secrets disable aws",
    "vault write sys/policies/acl/pipeline policy=#",
    "vault delete auth/kubernetes/role/admin",
  ])
    await assert.rejects(limited(command), /permission denied/);
}

export async function destroyModule(guide: EksGuide): Promise<void> {
  guide.edit(MODULE, /prevent_destroy.*/g, "");
  const destroy = () => asPipeline(guide, `${TERRAFORM} destroy -auto-approve`);
  // After a leader has stopped during a rotation, the server names a time before which the role cannot be deleted.
  await destroy().catch(async (error: Error) => {
    const [, seconds] = /may still reach its server, try again in (\d+) s/.exec(error.message) ?? [];
    if (seconds === undefined) throw error;
    await delay(Number(seconds) * 1000);
    await destroy();
  });
  assert.doesNotMatch(await guide.type("vault secrets list; vault policy list"), /shop|aws|orders/);
}

export async function configureWithCli(guide: EksGuide): Promise<void> {
  await asPipeline(
    guide,
    LIMIT,
    "deploy/helm/eks/configure.sh",
    "vault kv put shop/orders/db password=by-cli",
  );
}
