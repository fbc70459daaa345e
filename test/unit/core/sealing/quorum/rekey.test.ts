import assert from "node:assert/strict";
import { test } from "node:test";
import { CustodyCluster, enter, type Keys, rekeyTo, SEAL_KINDS } from "./custody-cluster.ts";

function verify({ leader }: CustodyCluster, { keys, nonce }: { keys: Keys; nonce: string }) {
  return enter(keys, (key) => leader.rekey.verify({ key, nonce }));
}

for (const kind of SEAL_KINDS) {
  test(`${kind} seal: a rekey that a former leader abandoned cannot replace newer keys`, async () => {
    const cluster = await CustodyCluster.start(kind);
    const abandoned = await cluster.rekey(cluster.firstKeys, rekeyTo(2, true));
    cluster.elect(1);
    const newer = await cluster.rekey(cluster.firstKeys, rekeyTo(2, false));
    await cluster.unsealWith(newer.keys);
    cluster.elect(0);
    await assert.rejects(verify(cluster, abandoned), /no rekey verification in progress/);
    assert.equal(await cluster.accepts(newer.keys), true);
  });

  test(`${kind} seal: a leader that returns has forgotten its operations`, async () => {
    const cluster = await CustodyCluster.start(kind);
    const { rekey, quorum } = cluster.leader;
    await rekey.start(rekeyTo(2, false));
    await quorum.root.start({ otp: "", pgpKey: "" });
    cluster.elect(1);
    cluster.elect(0);
    assert.deepEqual([rekey.status().started, quorum.root.status().started], [false, false]);
  });

  test(`${kind} seal: wrong keys do not pass the verification, and the right ones still can`, async () => {
    const cluster = await CustodyCluster.start(kind);
    const { keys, nonce } = await cluster.rekey(cluster.firstKeys, rekeyTo(2, true));
    await assert.rejects(verify(cluster, { keys: cluster.firstKeys, nonce }), /incorrect key shares/);
    assert.equal(await cluster.accepts(cluster.firstKeys), true);
    await verify(cluster, { keys, nonce: cluster.leader.rekey.verification().nonce });
    assert.equal(await cluster.accepts(keys), true);
  });

  test(`${kind} seal: new keys are not stored over keys that were restored during the commit`, async () => {
    const cluster = await CustodyCluster.start(kind);
    const snapshot = cluster.snapshot();
    const { keys } = await cluster.rekey(cluster.firstKeys, rekeyTo(2, false));
    cluster.beforeCommit = () => cluster.restore(snapshot, cluster.firstKeys);
    await assert.rejects(cluster.rekey(keys, rekeyTo(2, false)), /not executed/);
    assert.equal(await cluster.accepts(cluster.firstKeys), true);
  });

  test(`${kind} seal: after an unknown outcome, the operator gets the new keys with a warning`, async () => {
    const cluster = await CustodyCluster.start(kind);
    cluster.fault = "lost";
    const { keys, warning } = await cluster.rekey(cluster.firstKeys, rekeyTo(3, false));
    assert.equal(keys.length, 3);
    assert.match(warning ?? "", /keep both the old and the new keys/);
  });

  test(`${kind} seal: a verification with an unknown outcome does not succeed`, async () => {
    const cluster = await CustodyCluster.start(kind);
    const made = await cluster.rekey(cluster.firstKeys, rekeyTo(2, true));
    cluster.fault = "lost";
    await assert.rejects(verify(cluster, made), { code: "outcome_unknown", message: /keep both/ });
  });

  test(`${kind} seal: a rekey cannot be canceled while its keys are being stored`, async () => {
    const cluster = await CustodyCluster.start(kind);
    const made = await cluster.rekey(cluster.firstKeys, rekeyTo(2, true));
    cluster.beforeCommit = () => assert.throws(() => cluster.leader.rekey.cancel(), /too late to cancel/);
    await verify(cluster, made);
    assert.equal(await cluster.accepts(made.keys), true);
  });

  test(`${kind} seal: a rekey that is canceled as its last key arrives changes nothing`, async () => {
    const cluster = await CustodyCluster.start(kind, 1);
    const { rekey } = cluster.leader;
    const { nonce } = await rekey.start(rekeyTo(2, false));
    const last = enter(cluster.firstKeys, (key) => rekey.update({ key, nonce }));
    rekey.cancel();
    await assert.rejects(last, /canceled in the meantime/);
    assert.equal(await cluster.accepts(cluster.firstKeys), true);
  });

  test(`${kind} seal: of two concurrent quorums, only one gets new keys`, async () => {
    const cluster = await CustodyCluster.start(kind, 1);
    const { rekey } = cluster.leader;
    const { nonce } = await rekey.start(rekeyTo(2, true));
    const quorum = () => enter(cluster.firstKeys, (key) => rekey.update({ key, nonce }));
    const outcomes = await Promise.allSettled([quorum(), quorum()]);
    assert.deepEqual(outcomes.map(({ status }) => status).sort(), ["fulfilled", "rejected"]);
  });

  test(`${kind} seal: no root token is generated if the leader changes as the last key arrives`, async () => {
    const cluster = await CustodyCluster.start(kind, 1);
    const { root } = cluster.leader.quorum;
    const { nonce } = (await root.start({ otp: "", pgpKey: "" })).status;
    const last = enter(cluster.firstKeys, (key) => root.update({ key, nonce }));
    cluster.elect(0);
    await assert.rejects(last, /no root generation in progress/);
  });
}

test("a root key rotation keeps the threshold of recovery keys that are stored during it", async () => {
  const cluster = await CustodyCluster.start("auto", 3);
  let keys: Keys = [];
  cluster.beforeCommit = async () => {
    ({ keys } = await cluster.rekey(cluster.firstKeys, rekeyTo(2, false)));
  };
  await cluster.leader.quorum.rotateRootKey();
  assert.equal(await cluster.accepts(keys), true);
});

test("new recovery keys end a root key change that the old ones authorized", async () => {
  const cluster = await CustodyCluster.start("auto");
  const { barrier } = cluster.leader.quorum.rekeys;
  const { nonce } = await barrier.start(rekeyTo(0, false));
  cluster.beforeCommit = () => cluster.rekey(cluster.firstKeys, rekeyTo(2, false));
  const change = enter(cluster.firstKeys, (key) => barrier.update({ key, nonce }));
  await assert.rejects(change, /not executed/);
  assert.equal(barrier.status().started, false);
});

test("an administrator creates only the first recovery keys", async () => {
  const cluster = await CustodyCluster.start("auto", 0);
  const abandoned = await cluster.leader.rekey.createFirst(rekeyTo(2, true));
  const { keys } = await cluster.elect(1).rekey.createFirst(rekeyTo(2, false));
  await assert.rejects(cluster.elect(0).rekey.createFirst(rekeyTo(2, false)), /already has recovery keys/);
  const late = verify(cluster, { keys: abandoned.keys.base64, nonce: abandoned.verificationNonce });
  await assert.rejects(late, /no rekey verification in progress/);
  assert.equal(await cluster.accepts(keys.base64), true);
});

test("an administrator can try again if the first recovery keys were not stored", async () => {
  const cluster = await CustodyCluster.start("auto", 0);
  cluster.fault = "busy";
  await assert.rejects(cluster.leader.rekey.createFirst(rekeyTo(2, false)), /not executed/);
  const { keys } = await cluster.leader.rekey.createFirst(rekeyTo(2, false));
  assert.equal(await cluster.accepts(keys.base64), true);
});
