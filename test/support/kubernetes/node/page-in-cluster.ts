// docs/kubernetes/overview.md in a whole cluster, as its readers paste it, and what happens to them later.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "#test/until.ts";
import type { ClusterShell } from "./cluster-shell.ts";

const PAGE = join(import.meta.dirname, "../../../../docs/kubernetes/overview.md");
const PASTED_SECTIONS = ["Install the server", "Inject a secret into a pod", "Troubleshoot missing secrets"];
/** From a write at the server to the pod's file. */
const CHANGE_MS = 2000;
/** Of one look into the pod. */
const LOOK_MS = 1000;
const PATIENCE_MS = 300_000;
const LOST = "LOST: ";
const ROLE = "vault write auth/kubernetes/role/web token_policies=web";
const CONFIG = "vault write auth/kubernetes/config kubernetes_host=https://kubernetes.default.svc";
const BOUND = "bound_service_account_names=web bound_service_account_namespaces=default";

/** What breaks the pod's login, what its agent says then, and what repairs it. */
const BROKEN: readonly [breaks: string, says: string, mends: string][] = [
  [`${ROLE} ${BOUND.replace("=default", "=shop")}`, "namespace not authorized", `${ROLE} ${BOUND}`],
  [`${ROLE} ${BOUND.replace("=web", "=api")}`, "service account name not authorized", `${ROLE} ${BOUND}`],
  // A token with a wrong signature.
  [`${CONFIG} token_reviewer_jwt="$(kubectl create token default)x"`, "no usable response", CONFIG],
];

/** The commands of the page's sections, in their order. */
function commandsOfPage(page: string): string {
  const sections = page.split(/^## /m);
  const blocks = PASTED_SECTIONS.flatMap((title) => {
    const section =
      sections.find((text) => text.startsWith(`${title}\n`)) ?? assert.fail(`no section ${title}`);
    return [...section.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block = ""]) => block);
  });
  return blocks.join("\n");
}

export class PageInCluster {
  readonly #shell: ClusterShell;
  /** Keys go here, all else is as it stands on the page. */
  readonly #folder: string;

  constructor(shell: ClusterShell, folder: string) {
    this.#shell = shell;
    this.#folder = folder;
  }

  async paste(): Promise<void> {
    // Nothing in it may ask for more than the strictest standard allows.
    await this.#run(`kubectl create namespace vault
kubectl label namespace vault pod-security.kubernetes.io/enforce=restricted`);
    const commands = commandsOfPage(readFileSync(PAGE, "utf8"));
    const printed = await this.#run(commands.replaceAll("keys.txt", '"$KEYS/keys.txt"'));
    assert.match(printed, /^password=s3cret$/m);
    assert.match(printed, /agent +secret\/data\/web\/db +ok/);
  }

  /** @returns how long the pod's file was old, in milliseconds at most */
  async changeSecret(): Promise<number> {
    await this.#run("vault kv put secret/web/db url=postgres://db password=second");
    const startedMs = performance.now();
    const look = "kubectl exec deploy/web -c web -- cat /vault/secrets/db.env";
    const changed = async () => (await this.#run(look)).includes("password=second") || undefined;
    await until("the change in the pod's file", changed, CHANGE_MS + LOOK_MS);
    return Math.round(performance.now() - startedMs);
  }

  /** Each error that users meet stands in the agent's log, and `kubernetes status` shows it. */
  async breakLogins(): Promise<void> {
    for (const [breaks, says, mends] of BROKEN) {
      await this.#run(`${breaks}\nkubectl delete pod -l app=web --grace-period=1 --wait=false`);
      const status = () => this.#run("bin/vault kubernetes status default || [ $? -eq 2 ]");
      await until(says, async () => (await status()).includes(says) || undefined, PATIENCE_MS);
      await this.#run(
        `${mends}\nkubectl delete pod -l app=web --grace-period=1\nkubectl rollout status deploy/web`,
      );
    }
  }

  /** Each write that was acknowledged must be there afterwards. */
  async writeWhileTheLeaderDies(): Promise<void> {
    await this.#writeWhile(`
leader=$(kubectl -n vault get pods -l vault-active=true -o jsonpath='{.items[0].metadata.name}')
kubectl -n vault delete pod $leader --grace-period=0 --force`);
  }

  async writeWhileUpgraded(): Promise<void> {
    const wait = "kubectl -n vault rollout status statefulset/vault --timeout=300s";
    await this.#writeWhile(`
helm upgrade vault deploy/helm/coffer --namespace vault --reuse-values --set server.logLevel=debug
${wait}
helm rollback vault --namespace vault
${wait}`);
  }

  async #writeWhile(meanwhile: string): Promise<void> {
    const printed = await this.#run(`
( ${meanwhile} ) >"$KEYS/meanwhile.txt" 2>&1 & other=$!
number=0 failed= folder=secret/count-$(date +%s)
while [ $number -lt 20 ] || kill -0 $other 2>/dev/null; do
  number=$((number + 1)) pod=vault-$((number % 3))
  vault kv put $folder/$number n=$number >/dev/null 2>&1 || failed="$failed $number"
done
wait $other || { cat "$KEYS/meanwhile.txt"; exit 1; }
kubectl -n vault rollout status statefulset/vault --timeout=300s
pod=vault-0
kept=" $(vault kv list $folder | tr '\\n' ' ') "
for one in $(seq $number); do
  case "$kept$failed " in *" $one "*) ;; *) echo "${LOST}$one" ;; esac
done
echo "$number writes, refused:$failed"
[ $(echo $failed | wc -w) -lt $number ]`);
    assert.ok(!printed.includes(LOST), printed);
  }

  #run(script: string): Promise<string> {
    const client = `pod=vault-0
vault() { kubectl -n vault exec -i "$pod" -- env VAULT_TOKEN="$(sed -n 's/^Initial Root Token: //p' "$KEYS/keys.txt")" vault "$@"; }`;
    return this.#shell.run(`${client}\n${script}`, { KEYS: this.#folder });
  }
}
