// The image as the Helm charts of Vault and OpenBao run it: a start script instead of the entry point, a user and folders given by
// Kubernetes, and a hook that ends the server by its name.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CofferContainer, endOf, execIn } from "#test/containers/coffer-container.ts";

interface Chart {
  readonly command: string;
  readonly folder: string;
  readonly home: string;
}

const VAULT: Chart = { command: "vault", folder: "/vault", home: "/home/vault" };
const OPENBAO: Chart = { command: "bao", folder: "/openbao", home: "/home/openbao" };
const GRACE_PERIOD_MS = 10_000;

const configuration = (folder: string): string => `
ui = true
listener "tcp" {
  address         = "[::]:8200"
  cluster_address = "[::]:8201"
  tls_disable     = 1
}
storage "raft" {
  path = "${folder}/data"
}
disable_mlock = true
`;
/** Without `exec`, as the charts have it: the shell stays the container's first process. */
const startScript = ({ command, folder }: Chart): string => `
cp ${folder}/config/extraconfig-from-values.hcl /tmp/storageconfig.hcl
[ -n "\${POD_IP}" ] && sed -Ei "s|POD_IP|\${POD_IP?}|g" /tmp/storageconfig.hcl
/usr/local/bin/docker-entrypoint.sh ${command} server -config=/tmp/storageconfig.hcl
`;

const pod = (chart = VAULT) =>
  new CofferContainer()
    .withUser("100:1000")
    .withTmpFs({
      [`${chart.folder}/data`]: "uid=0,gid=1000,mode=2775",
      [chart.home]: "uid=0,gid=1000,mode=2777",
    })
    .withEnvironment({
      VAULT_ADDR: "http://127.0.0.1:8200",
      VAULT_API_ADDR: "http://10.0.0.7:8200",
      VAULT_CLUSTER_ADDR: "https://vault-0.vault-internal:8201",
      POD_IP: "10.0.0.7",
      HOME: chart.home,
      SKIP_CHOWN: "true",
      SKIP_SETCAP: "true",
    })
    .withCopyContentToContainer([
      {
        content: configuration(chart.folder),
        target: `${chart.folder}/config/extraconfig-from-values.hcl`,
        mode: 0o644,
      },
    ])
    .withEntrypoint(["/bin/sh", "-ec", startScript(chart)]);

test("the preStop hook stops the server gracefully, within the grace period", async (t) => {
  const endsWell = async (chart: Chart): Promise<void> => {
    const container = await pod(chart).serving(t, { status: 2 });
    const startedMs = performance.now();
    await execIn(container, ["/bin/sh", "-c", `sleep 5 && kill -SIGTERM $(pidof ${chart.command})`], {});
    const { exitCode, output } = await endOf(container);
    assert.equal(exitCode, 0, output);
    assert.match(output, /shutting down/);
    assert.ok(performance.now() - startedMs < GRACE_PERIOD_MS);
  };
  await Promise.all([VAULT, OPENBAO].map(endsWell));
});

test("the probe tells sealed from unsealed, and the test of a release finds the line that it looks for", async (t) => {
  const container = await pod().serving(t, { status: 2 });
  const probe = ["/bin/sh", "-ec", "vault status -tls-skip-verify"];
  assert.equal((await container.exec(probe)).exitCode, 2);
  const init = JSON.parse(
    await execIn(
      container,
      ["vault", "operator", "init", "-format=json", "-key-shares=1", "-key-threshold=1"],
      {},
    ),
  );
  await execIn(container, ["vault", "operator", "unseal", init.unseal_keys_b64[0]], {});
  assert.equal((await container.exec(probe)).exitCode, 0);
  assert.match(await execIn(container, ["vault", "status", "-format", "yaml"], {}), /^sealed: false$/m);
});
