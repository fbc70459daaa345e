// Resources of kubernetes-external-secrets against a real API: those of its manual, but for the names.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { until } from "#test/until.ts";
import { CHANGE_MS, type OperatorSteps } from "./operator-steps.ts";

const legacySecret = (name: string, spec: string): string => `
apiVersion: 'kubernetes-client.io/v1'
kind: ExternalSecret
metadata:
  name: ${name}
  namespace: shop
spec:
  backendType: vault
  vaultMountPoint: kubernetes
${spec}`;

const CREDENTIALS = legacySecret(
  "hello-vault-service",
  `  vaultRole: web
  kvVersion: 2 # defaults to 2
  data:
    - name: password
      key: secret/data/web/hello/credentials
      property: password
    - name: cert.p12
      key: secret/data/web/hello/credentials
      property: cert.p12
      isBinary: true # defaults to false
  dataFrom:
    - secret/data/web/hello/envs
`,
);
const TEMPLATE = legacySecret(
  "tmpl-ext-sec",
  `  data:
    - key: secret/data/web/hello/envs
      name: s1
  template:
    type: example.com/settings
    data:
      file.txt: |
        <%= Buffer.from(JSON.stringify(JSON.parse(data.s1))).toString("base64") %>
    metadata:
      labels:
        label1: <%= JSON.parse(data.s1).PORT %>
      annotations:
        cat: cheese
    stringData:
      file.yaml: |
        <%= yaml.dump(JSON.parse(data.s1)) %>
`,
);

export function legacySecretStories(on: () => KubernetesStage, steps: OperatorSteps): void {
  const says = (name: string, pattern: RegExp) =>
    until(`${name}: ${pattern}`, async () => {
      const { status } = await on().cluster.get(`externalsecrets.kubernetes-client.io/${name} -n shop`);
      return pattern.test(status?.status ?? "") || undefined;
    });

  test("resources of kubernetes-external-secrets are taken with the variables of its deployment", async () => {
    const { cluster } = on();
    await on().write("secret/data/web/hello/credentials", {
      data: { password: "1234", "cert.p12": "AAEC/w==" },
    });
    await on().write("secret/data/web/hello/envs", { data: { HOST: "db", PORT: 5432 } });
    await cluster.apply(`${CREDENTIALS}---${TEMPLATE}`);
    await steps.start({ DEFAULT_VAULT_ROLE: "web", EXTERNAL_SECRETS_ACCOUNT: "shop/web" });
    await steps.shows("hello-vault-service", "password", "1234");
    await says("hello-vault-service", /^SUCCESS$/);
    const { data } = await cluster.get("secret hello-vault-service -n shop");
    assert.equal(data["cert.p12"], "AAEC/w==");
    assert.equal(Buffer.from(data.PORT, "base64").toString(), "5432");
    await steps.shows("tmpl-ext-sec", "file.yaml", "HOST: db\nPORT: 5432\n\n");
    await steps.shows("tmpl-ext-sec", "file.txt", '{"HOST":"db","PORT":5432}');
    const { type, metadata } = await cluster.get("secret tmpl-ext-sec -n shop");
    assert.deepEqual(
      [type, metadata.labels.label1, metadata.annotations.cat],
      ["example.com/settings", "5432", "cheese"],
    );
  });

  test("such a Secret follows the server's, too, and hands that change it", async () => {
    await on().write("secret/data/web/hello/credentials", { data: { password: "5678", "cert.p12": "" } });
    await steps.shows("hello-vault-service", "password", "5678", CHANGE_MS);
    await on().cluster.kubectl("delete secret hello-vault-service -n shop");
    await steps.shows("hello-vault-service", "password", "5678");
  });

  test("annotations of the namespace say what its resources may ask for", async () => {
    const { cluster } = on();
    const annotation = "externalsecrets.kubernetes-client.io/permitted-key-name";
    await cluster.kubectl(`annotate namespace shop ${annotation}=^secret/data/web/hello/`);
    const other = "  vaultRole: web\n  dataFrom: [secret/data/web/db]\n";
    await cluster.apply(legacySecret("other", other));
    await says("other", /^ERROR, the annotation .* does not allow "secret\/data\/web\/db"$/);
    await cluster.kubectl(`annotate namespace shop ${annotation}-`);
    await cluster.apply(legacySecret("cloud", other).replace("vault\n", "secretsManager\n"));
    await says("cloud", /^ERROR, backendType "secretsManager" is not supported/);
    const elsewhere = `  controllerId: other-team\n${other}`;
    await cluster.apply(legacySecret("elsewhere", elsewhere));
    await steps.end();
    assert.equal(
      (await cluster.get("externalsecrets.kubernetes-client.io/elsewhere -n shop")).status,
      undefined,
    );
    assert.equal(await steps.secret("elsewhere"), undefined);
  });
}
