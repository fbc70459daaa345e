// The tutorial's peer loses its volume and is restored from its backup.
import assert from "node:assert/strict";
import { sectionCommands } from "#test/tour/section-commands.ts";
import { type ChartRelease, eventually, run } from "./chart-release.ts";
import { runBlock } from "./chart-tutorial.ts";

const REPLACED = "/v1/sys/seal-replaced-keys";
const SECRET = "/v1/secret/data/peer-loss";

const commands = (title: string): string => sectionCommands("kubernetes/tutorial.md", title);

export async function loseAndRestorePeer(release: ChartRelease, directory: string): Promise<void> {
  // The tutorial leaves a backup. After its restore, `fetch` cannot tell which snapshot is meant.
  if ((await run("helm list -n vault -q")) === "") {
    await run(commands("Install the peer") + commands("Install the cluster"));
    await runBlock(commands("Back up the peer"), directory);
  }
  const restorePeer = () => runBlock(commands("Restore the peer"), directory);
  const emptyPeer = async (): Promise<void> => {
    await release.kubectl("delete pvc/data-peer-0 pod/peer-0");
    await eventually("a new peer", () => release.kubectl("wait --for=condition=Ready pod/peer-0"));
  };
  const stop = async (): Promise<void> => {
    await release.kubectl("scale statefulset/vault --replicas=0");
    await release.kubectl("wait --for=delete pod/vault-0 pod/vault-1 pod/vault-2 --timeout=5m");
  };
  const start = () => release.kubectl("scale statefulset/vault --replicas=3");
  using admin = await eventually("a login", () => release.logIn());
  (await admin.put(SECRET, { data: { value: "kept" } })).expect(200);
  const serves = async (): Promise<void> => {
    await release.rolledOut();
    const { data } = await eventually("the secret", async () => (await admin.get(SECRET)).expect(200).data);
    assert.equal(data.value, "kept");
  };

  await emptyPeer();
  await eventually("the replaced key", async () => (await admin.get(REPLACED)).data.seals.length === 1);
  console.log("a running cluster reports the emptied peer's key");
  await stop();
  await restorePeer();
  await start();
  await serves();
  await eventually("the retirement", async () => (await admin.delete(REPLACED)).expect(204));
  console.log("the restored peer unseals the stopped cluster");

  await stop();
  await emptyPeer();
  await start();
  await eventually("the remedy", async () =>
    /restore it from a backup/.test(await release.kubectl("logs vault-0")),
  );
  await restorePeer();
  await serves();
  assert.deepEqual((await admin.get(REPLACED)).data.seals, []);
  console.log("a cluster that starts with an emptied peer unseals once the peer is restored");
}
