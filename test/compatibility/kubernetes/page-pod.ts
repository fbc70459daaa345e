// The service of docs/kubernetes/overview.md, as a reader pastes it. No machine runs its pod here, but its agent runs with the configuration that the
// pod got; then each of the three bindings is broken in turn.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { programPath } from "#test/kubernetes/programs.ts";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { until } from "#test/until.ts";
import { withInjector } from "./with-injector.ts";

const ROOT = join(import.meta.dirname, "../../..");
/** An agent needs a second of CPU time, which a busy machine gives it late. */
const START_MS = 150_000;
const NEEDS_POD = /^kubectl (rollout|exec) .*$/gm;

/** Commands of the page's section. */
function pasted(): string {
  const page = readFileSync(join(ROOT, "docs/kubernetes/overview.md"), "utf8");
  const section = page.split(/^## /m).find((text) => text.startsWith("Inject a secret into a pod\n")) ?? "";
  const blocks = [...section.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block = ""]) => block);
  assert.equal(blocks.length, 2, "the page's section has changed");
  return blocks.join("\n").replace(NEEDS_POD, "");
}

interface Container {
  readonly name: string;
  readonly env: readonly { readonly name: string; readonly value?: string }[];
}

export function pagePodStories(on: () => KubernetesStage): void {
  /** @returns a folder with the file of the agent's configuration, whose paths lead there */
  const agentOfPod = async (): Promise<{ folder: string; config: string }> => {
    const { cluster } = on();
    const pod = await until("the pod", async () => (await cluster.get("pods -l app=web")).items[0]);
    const init = pod.spec.initContainers.find(
      ({ name }: Container) => name === "vault-agent-init",
    ) as Container;
    const encoded = init.env.find(({ name }) => name === "VAULT_CONFIG")?.value ?? "";
    const { folder } = await cluster.podOf("default", "web");
    mkdirSync(join(folder, "secrets"));
    const text = Buffer.from(encoded, "base64")
      .toString()
      .replaceAll("/vault/secrets", join(folder, "secrets"))
      .replaceAll("/home/vault", folder)
      .replace(/"\/var\/run\/secrets[^"]*"/, JSON.stringify(join(folder, "token")));
    const config = join(folder, "config.json");
    writeFileSync(config, text);
    return { folder, config };
  };

  test("the page's commands give its pod a secret, and each broken binding has its reason", async () => {
    const { cluster, server } = on();
    const { address, caFile = "" } = server.process;
    const tools = `${join(ROOT, "bin")}:${dirname(programPath("kubectl"))}:${process.env.PATH}`;
    const access = { VAULT_ADDR: address, VAULT_CACERT: caFile, VAULT_TOKEN: server.rootToken };
    const env = { PATH: tools, HOME: cluster.folder, KUBECONFIG: cluster.kubeconfig, ...access };
    // Earlier tests created a role and a policy of this name.
    for (const path of ["auth/kubernetes/role/web", "sys/policies/acl/web"])
      (await server.root.delete(`/v1/${path}`)).expect(204);
    await withInjector(on(), "default", async () => {
      await promisify(execFile)("sh", ["-ec", pasted()], { cwd: ROOT, env });
      const { folder, config } = await agentOfPod();
      const agent = on().run(["agent", `-config=${config}`]);
      await until("the agent's end", () => agent.hasEnded || undefined, START_MS);
      const made = readFileSync(join(folder, "secrets/db.env"), "utf8");
      assert.match(made, /^password=s3cret$/m, agent.output);

      const role = { bound_service_account_names: "web", bound_service_account_namespaces: "default" };
      const broken: [object, RegExp][] = [
        [{ ...role, bound_service_account_names: "api" }, /service account name not authorized/],
        [{ ...role, bound_service_account_namespaces: "shop" }, /namespace not authorized/],
        [{ ...role, token_policies: "default" }, /permission denied/],
      ];
      for (const [binding, reason] of broken) {
        await on().write("auth/kubernetes/role/web", binding);
        const rejected = on().run(["agent", `-config=${config}`]);
        await until(String(reason), () => reason.test(rejected.output) || undefined, START_MS);
        await rejected.end("SIGTERM");
      }
    });
  });
}
