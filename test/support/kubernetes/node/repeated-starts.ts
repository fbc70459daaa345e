// Starts three pods on empty volumes many times, and kills some of them while they initialize the cluster.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { until } from "#test/until.ts";
import type { ClusterShell } from "./cluster-shell.ts";

const KUBECTL = "kubectl -n starts";
const ORDINALS = [0, 1, 2];
const PATIENCE_MS = 300_000;
const MAX_DELAY_MS = 2000;

export class RepeatedStarts {
  readonly #shell: ClusterShell;
  readonly #random: SeededRandom;
  #volumes: string[] = [];

  constructor(shell: ClusterShell, seed: number) {
    this.#shell = shell;
    this.#random = new SeededRandom(seed);
  }

  async install(): Promise<void> {
    const paths = await this.#shell.run(`
helm install vault deploy/helm/coffer -n starts --create-namespace --wait --set injector.enabled=false \\
  --set server.spread=preferred,server.seal.static=true,server.initialize.enabled=true,server.resources.requests.cpu=100m >&2
for ordinal in ${ORDINALS.join(" ")}; do
  kubectl get pv "$(${KUBECTL} get pvc data-vault-$ordinal -o jsonpath={.spec.volumeName})" -o jsonpath="$NODE_ROOT{.spec.local.path} "
done`);
    this.#volumes = paths.trim().split(" ");
  }

  /** @returns what happened. @throws unless exactly one cluster results, which an administrator can use */
  async round(): Promise<string> {
    const former = await this.#containers();
    await this.#shell.run(`${KUBECTL} scale statefulset/vault --replicas=0`);
    await this.#kill(ORDINALS, former);
    for (const volume of this.#volumes)
      for (const name of readdirSync(volume)) rmSync(join(volume, name), { recursive: true });
    await this.#shell.run(`${KUBECTL} scale statefulset/vault --replicas=3`);
    // The kills follow either the start of the election or the creation of the cluster.
    const isLate = this.#random.chance(0.5);
    const isDue = () =>
      isLate ? this.#clusters().some(Boolean) : this.#clusters().length === ORDINALS.length;
    await until("the pods' start", isDue, PATIENCE_MS, 20);
    const containers = await this.#containers();
    await delay(this.#random.below(MAX_DELAY_MS));
    const chosen = ORDINALS.filter(() => this.#random.chance(0.5));
    const victims = chosen.length > 0 ? chosen : [0];
    await this.#kill(victims, containers);
    const seen = new Set(this.#clusters().filter(Boolean));
    await until("ready pods", () => this.#logIn(), PATIENCE_MS, 1000);
    const clusters = this.#clusters();
    assert.deepEqual(
      clusters,
      ORDINALS.map(() => clusters[0]),
    );
    assert.equal(seen.add(clusters[0]).size, 1, "a second cluster was created");
    return `killed ${victims.join(", ")} after the ${isLate ? "cluster's creation" : "start"}`;
  }

  /** The cluster ID on each volume that a pod has used. */
  #clusters(): (string | undefined)[] {
    const files = this.#volumes.map((volume) => join(volume, "node.json")).filter((file) => existsSync(file));
    return files.map((file) => JSON.parse(readFileSync(file, "utf8")).cluster?.clusterId);
  }

  /** Container IDs, by ordinal. */
  #containers(): Promise<string[]> {
    const list = async () => {
      const printed = await this.#shell.run(
        `${KUBECTL} get pods -o jsonpath='{.items[*].status.containerStatuses[0].containerID}'`,
      );
      const ids = printed.match(/[0-9a-f]{64}/g) ?? [];
      return ids.length === ORDINALS.length ? ids : undefined;
    };
    return until("three containers", list, PATIENCE_MS);
  }

  /** Also deletes the pods, so that they restart without the kubelet's backoff. */
  async #kill(ordinals: readonly number[], ids: readonly string[]): Promise<void> {
    await this.#shell.run(`${ordinals.map((at) => `ctr tasks kill --all --signal KILL ${ids[at]} &`).join("\n")}
wait
${KUBECTL} delete pod --force --ignore-not-found ${ordinals.map((at) => `vault-${at}`).join(" ")}`);
  }

  #logIn(): Promise<string> {
    return this.#shell.run(`${KUBECTL} wait --for=condition=Ready pod/vault-0 pod/vault-1 pod/vault-2 --timeout=60s
${KUBECTL} create token vault-admin --audience=vault.starts |
  ${KUBECTL} exec -i vault-0 -- sh -ec 'VAULT_TOKEN=$(vault write -field=token auth/kubernetes/login role=admin jwt=-) vault kv put secret/a b=c'`);
  }
}
