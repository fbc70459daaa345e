// The pods that Vault's chart makes of an operator's values with TLS and Raft: initialized, unsealed and restarted manually,
// then with a seal that needs no hands. The rendered manifests are in COFFER_TEST_DATA; without them this says so and ends.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { parseAllDocuments } from "yaml";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { endOf, engineClient, execIn, IMAGE } from "#test/containers/coffer-container.ts";
import { Compose, composeIsMissing } from "#test/containers/compose.ts";
import { RenderedPods } from "#test/containers/rendered-pods.ts";
import { externalData } from "#test/external-data.ts";
import { until } from "#test/until.ts";

const charts = externalData("vectors/charts");
const CHART = join(charts.folder, "vault-b.yaml");
const WAIT_MS = 90_000;
/** The chart names no authority for commands in the pod; the readiness probe needs none. */
const ENVIRONMENT = { VAULT_CACERT: "/etc/certs/ca.crt" };
const LEADER = "https://vault-0.vault-internal:8200";
const JOIN = ["vault", "operator", "raft", "join", "-leader-ca-cert=@/etc/certs/ca.crt", LEADER];
const READY = 0;
const SEALED = 2;

const skip = charts.skip || composeIsMissing();
const folder = mkdtempSync(join(tmpdir(), "coffer-chart-"));
after(() => rmSync(folder, { recursive: true, force: true }));

/** Three pods, and what an operator and the kubelet do with them. */
class Pods implements AsyncDisposable {
  readonly #rendered: RenderedPods;
  readonly #compose: Compose;

  private constructor(rendered: RenderedPods, compose: Compose) {
    this.#rendered = rendered;
    this.#compose = compose;
  }

  /** @param seal HCL that the operator adds to the values */
  static async start(project: string, subnet: string, seal = ""): Promise<Pods> {
    const { certificatePem, keyPem } = await makeSelfSignedCertificate({
      names: ["vault-internal", "*.vault-internal", "vault.vault.svc", "localhost"],
      addresses: ["127.0.0.1"],
    });
    const certs = { "tls.crt": certificatePem, "tls.key": keyPem, "ca.crt": certificatePem };
    const config = { "extraconfig-from-values.hcl": `${configured()}\n${seal}` };
    const own = join(folder, project);
    const files = { certs, config };
    const rendered = new RenderedPods({ chart: CHART, image: IMAGE, folder: own, files, subnet });
    return new Pods(rendered, await Compose.up(rendered.composeFile, { project }));
  }

  get names(): readonly string[] {
    return this.#rendered.names;
  }

  run(name: string, command: readonly string[]): Promise<string> {
    return execIn(this.#compose.service(name), command, ENVIRONMENT);
  }

  /** Until the readiness probes of all pods end with this code. */
  async probed(code: number): Promise<void> {
    await until(
      `readiness probes that end with ${code}`,
      async () => {
        const looks = this.names.map((name) =>
          this.#compose.service(name).exec([...this.#rendered.readinessProbe]),
        );
        return (await Promise.all(looks)).every(({ exitCode }) => exitCode === code) || undefined;
      },
      WAIT_MS,
    );
  }

  /** As the kubelet ends pods: by the hook, within the grace period. Then they start again with their volumes. */
  async restart(): Promise<void> {
    const engine = await engineClient();
    await Promise.all(
      this.names.map(async (name) => {
        const container = this.#compose.service(name);
        await this.run(name, this.#rendered.preStop);
        const { exitCode, output } = await endOf(container);
        assert.equal(exitCode, 0, output.slice(-2000));
        await engine.getContainer(container.getId()).start();
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#compose[Symbol.asyncDispose]();
  }
}

/** The text of the chart's own values. */
function configured(): string {
  const documents = parseAllDocuments(readFileSync(CHART, "utf8")).map((document) => document.toJS());
  return documents.find((one) => one?.kind === "ConfigMap").data["extraconfig-from-values.hcl"];
}

test("init, two joins and nine unseals make three pods ready, and nine more after a restart", {
  skip,
}, async () => {
  await using pods = await Pods.start("coffer-chart", "10.213.71");
  await pods.probed(SEALED);
  const [first = "", ...others] = pods.names;
  const made = JSON.parse(await pods.run(first, ["vault", "operator", "init", "-format=json"]));
  const commands = made.unseal_keys_b64.slice(0, 3).map((key: string) => `vault operator unseal ${key}`);
  const unseal = (name: string) => pods.run(name, ["/bin/sh", "-ec", commands.join("\n")]);
  await unseal(first);
  for (const name of others) {
    await pods.run(name, JOIN);
    await unseal(name);
  }
  await pods.probed(READY);
  const asRoot = (command: string) => ["/bin/sh", "-ec", `VAULT_TOKEN=${made.root_token} ${command}`];
  await pods.run(first, asRoot("vault secrets enable -path=shop kv"));
  await pods.run(first, asRoot("vault kv put shop/a b=c"));

  await pods.restart();
  await pods.probed(SEALED);
  await Promise.all(pods.names.map(unseal));
  await pods.probed(READY);
  assert.equal(await pods.run(others[0] ?? "", asRoot("vault kv get -field=b shop/a")), "c");
});

test("with a seal that unseals automatically, init and two joins are all", { skip }, async () => {
  const seal = `seal "static" {\n  current_key_id = "1"\n  current_key = "${"6b".repeat(32)}"\n}`;
  await using pods = await Pods.start("coffer-chart-auto", "10.213.72", seal);
  await pods.probed(SEALED);
  const [first = "", ...others] = pods.names;
  await pods.run(first, ["vault", "operator", "init"]);
  for (const name of others) await pods.run(name, JOIN);
  await pods.probed(READY);
  await pods.restart();
  await pods.probed(READY);
});
