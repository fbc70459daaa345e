// Accounts of a database outlast a restart of the operator, where it may encrypt its logins.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { READER } from "#test/databases/postgresql-core.ts";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { until } from "#test/until.ts";
import type { OperatorSteps } from "./operator-steps.ts";

const STORAGE = `
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: { name: storage, namespace: vault-operator, labels: { cacheStorageEncryption: "true" } }
spec:
  method: kubernetes
  mount: kubernetes
  kubernetes: { role: secrets-operator, serviceAccount: vault-secrets-operator }
  storageEncryption: { mount: transit, keyName: operator }
`;
const ACCOUNT = `
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata: { name: lasting, namespace: shop }
spec:
  vaultAuthRef: web
  mount: kept
  path: creds/reader
  revoke: true
  destination: { name: lasting, create: true }
`;
const POLICY = `
path "transit/encrypt/operator" { capabilities = ["update"] }
path "transit/decrypt/operator" { capabilities = ["update"] }
`;

export function keptAccountStories(on: () => KubernetesStage, steps: OperatorSteps): void {
  test("an account outlasts a restart of the operator, whose login is stored encrypted", {
    skip: postgresqlMissing(),
  }, async () => {
    const { cluster } = on();
    await using database = await Postgresql.start();
    await on().write("sys/mounts/kept", { type: "database" });
    await on().write("kept/config/pg", { ...database.config, allowed_roles: "*" });
    const role = { db_name: "pg", creation_statements: READER, default_ttl: "1h" };
    await on().write("kept/roles/reader", role);
    await on().write("sys/mounts/transit", { type: "transit" });
    await on().write("transit/keys/operator", {});
    await on().write("sys/policies/acl/secrets-operator", { policy: POLICY });
    await on().write("auth/kubernetes/role/secrets-operator", {
      bound_service_account_names: "vault-secrets-operator",
      bound_service_account_namespaces: "vault-operator",
      token_policies: "secrets-operator",
    });
    await cluster.apply(STORAGE);
    await steps.start();
    await cluster.apply(ACCOUNT);
    const username = await until("the account", async () => (await steps.secret("lasting"))?.username);
    const logins = async (): Promise<{ data: { session: string } }[]> =>
      (await cluster.get("secrets -n vault-operator")).items.filter(
        ({ metadata }: { metadata: { name: string } }) => metadata.name.startsWith("vso-login-"),
      );
    const [stored] = await until("the login", async () => {
      const found = await logins();
      return found.length > 0 ? found : undefined;
    });
    assert.match(Buffer.from(stored?.data.session ?? "", "base64").toString(), /^vault:v1:/);
    await steps.start();
    await cluster.kubectl("delete secret lasting -n shop");
    await steps.shows("lasting", "username", username);
    assert.deepEqual(await database.users(), [username]);
    await cluster.kubectl("delete vaultdynamicsecret lasting -n shop --timeout=30s");
    await until("the end of the account", async () => (await database.users()).length === 0 || undefined);
    await until("the end of the login", async () => (await logins()).length === 0 || undefined);
  });
}
