// Nodes that carry Raft's messages to one another over real connections: who hears whom, and what happens when one goes,
// moves, exchanges its certificate or is removed.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Message } from "#raft/core/message.ts";
import { nodeCertificate } from "#test/cluster/node-certificate.ts";
import { arrives, connected, heartbeat, IDS, know, NOTE, nodes, PeerNode } from "#test/cluster/peer-node.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

test("members hear each other and know what each says of itself", async (t) => {
  const all = await nodes(t, 3);
  know(1, all);
  await connected(all);
  for (const from of all) for (const to of all) if (from !== to) await arrives(from, to, 5);
  const [first, second] = all as [PeerNode, PeerNode, PeerNode];
  assert.equal(first.events.facts.get(2)?.clusterAddr, second.member.clusterAddr);
});

test("a process that is gone is known to be gone at once, and is back when it is back", async (t) => {
  const [first, second] = (await nodes(t, 2)) as [PeerNode, PeerNode];
  know(1, [first, second]);
  await connected([first, second]);
  const since = performance.now();
  await second.network.close();
  await until("it is lost", () => first.events.lost.includes(2) || undefined, 2000);
  t.diagnostic(`lost after ${Math.round(performance.now() - since)} ms`);
  await second.restart();
  know(1, [first, second], [second]);
  await connected([first, second]);
  await arrives(first, second, 6);
});

test("a member of another cluster, or of an abandoned lineage, gets nothing across", async (t) => {
  const [first] = (await nodes(t, 1)) as [PeerNode];
  for (const ids of [
    { ...IDS, clusterId: "other" },
    { ...IDS, lineageId: "abandoned" },
  ]) {
    const other = new PeerNode(2, await freePort(), await nodeCertificate("node2"), ids);
    await other.network.listen();
    t.after(() => other.network.close());
    know(1, [first, other]);
    await until("it is told why", () => {
      return (
        other.logger.lines.some(({ fields }) => /cluster|lineage/.test(String(fields.reason))) || undefined
      );
    });
    other.says(first, 7);
    assert.equal(other.network.view(1)?.isConnected, false);
    assert.equal(first.heard(other, 7), false);
  }
});

test("a member of another lineage is refused, but heard about what it has replaced", async (t) => {
  const [first] = (await nodes(t, 1)) as [PeerNode];
  const replaced = [
    { id: IDS.lineageId, forkIndex: 7, terms: [{ index: 5, term: 2 }], atMs: 3, by: "node2" },
  ];
  const ids = { ...IDS, lineageId: "next", replaced, proof: "c0ffee" };
  const other = new PeerNode(2, await freePort(), await nodeCertificate("node2"), ids);
  await other.network.listen();
  t.after(() => other.network.close());
  know(1, [first, other]);
  const heard = await until("it has heard", () => first.events.lineages.get(2));
  assert.deepEqual([heard.replaced, heard.proof], [replaced, "c0ffee"]);
  assert.equal(other.network.view(1)?.isConnected, false);
});

test("an open stream is closed once its receiver has switched to another lineage", async (t) => {
  const [first] = (await nodes(t, 1)) as [PeerNode];
  const ids = { ...IDS };
  const demoted = new PeerNode(2, await freePort(), await nodeCertificate("node2"), ids);
  await demoted.network.listen();
  t.after(() => demoted.network.close());
  know(1, [first, demoted]);
  await connected([first, demoted]);
  ids.lineageId = "next";
  first.says(demoted, 7);
  await until(
    "it is handled",
    () => demoted.heard(first, 7) || !first.network.view(2)?.isConnected || undefined,
  );
  assert.equal(demoted.heard(first, 7), false);
});

test("a removed member is cut off at once, and hears that it was removed", async (t) => {
  const all = (await nodes(t, 3)) as [PeerNode, PeerNode, PeerNode];
  const [first, second, third] = all;
  know(1, all);
  await connected(all);
  for (const node of [first, second]) node.removed.set(3, third.pins);
  know(2, [first, second]);
  await until("it knows", () => third.events.wasRemoved || undefined);
  third.says(first, 9);
  assert.equal(first.heard(third, 9), false);
  assert.equal(first.network.view(3), undefined);
  // A node that never was a member hears something else.
  const stranger = new PeerNode(4, await freePort(), await nodeCertificate("node4"), IDS);
  await stranger.network.listen();
  t.after(() => stranger.network.close());
  know(1, [first, stranger], [stranger]);
  await until("it is refused", () => {
    return (
      stranger.logger.lines.some(({ fields }) => /no such service/.test(String(fields.reason))) || undefined
    );
  });
  assert.equal(stranger.events.wasRemoved, false);
});

test("of two processes on copies of one data directory the second is refused by all, and both are named", async (t) => {
  const all = (await nodes(t, 3)) as [PeerNode, PeerNode, PeerNode];
  const [first, second, third] = all;
  know(1, all);
  await connected(all);
  const copy = new PeerNode(3, await freePort(), third.credentials, IDS);
  await copy.network.listen();
  t.after(() => copy.network.close());
  copy.network.apply(
    1,
    all.map(({ member }) => member),
  );
  await until("it hears so", () => copy.events.duplicateOf);
  assert.ok(copy.events.duplicateOf?.includes(third.member.clusterAddr));
  copy.says(first, 30);
  await arrives(third, first, 31);
  await arrives(third, second, 32);
  assert.equal(first.heard(copy, 30), false);
  // The copy may have heard it from the second member alone until now.
  const line = await until("the first member names the copy", () =>
    first.logger.lines.find(({ fields }) => String(fields.refused).includes(copy.member.clusterAddr)),
  );
  assert.ok(line.message.includes(third.member.clusterAddr));
});

test("a certificate is exchanged without a restart: announced, then shown, then the only one", async (t) => {
  const [first, second] = (await nodes(t, 2)) as [PeerNode, PeerNode];
  know(1, [first, second]);
  await connected([first, second]);
  const next = await nodeCertificate("node2");
  const old = second.credentials;
  second.pins = [old.pin, next.pin];
  second.network.announce();
  await until("it is announced", () => first.events.facts.get(2)?.pins.includes(next.pin) || undefined);
  second.credentials = next;
  second.network.setCredentials(next);
  second.pins = [next.pin];
  second.network.announce();
  know(2, [first, second]);
  await connected([first, second]);
  await arrives(second, first, 11);
  await arrives(first, second, 12);
  assert.equal(first.network.table.memberOf(old.pin), undefined);
  assert.equal(first.network.table.memberOf(next.pin), 2);
});

test("with a new certificate a member connects anew while its connections go on", async (t) => {
  const [first, second] = (await nodes(t, 2)) as [PeerNode, PeerNode];
  know(1, [first, second]);
  await connected([first, second]);
  const next = await nodeCertificate("node2");
  second.pins = [second.credentials.pin, next.pin];
  second.network.announce();
  await until("it is announced", () => first.events.facts.get(2)?.pins.includes(next.pin) || undefined);
  first.events.greetings = 0;
  second.network.setCredentials(next);
  await until("both lanes are new", () => {
    assert.ok(second.network.view(1)?.isConnected);
    return first.events.greetings === 2 || undefined;
  });
  await arrives(second, first, 14);
  await arrives(first, second, 15);
  for (const { logger } of [first, second])
    assert.ok(!logger.lines.some(({ message }) => message === "no connection to a member"));
});

test("a member that is somewhere else now is found, since it calls by itself", async (t) => {
  const [first, second] = (await nodes(t, 2)) as [PeerNode, PeerNode];
  know(1, [first, second]);
  await connected([first, second]);
  const recorded = second.member;
  await second.restart(await freePort());
  second.network.apply(1, [first.member, recorded]);
  await connected([first, second]);
  await arrives(first, second, 13);
});

test("when all have moved, one that is told where another is finds it, if that shows its certificate", async (t) => {
  const [first, second, third] = (await nodes(t, 3)) as [PeerNode, PeerNode, PeerNode];
  const recorded = [first, second, third].map(({ member }) => member);
  for (const node of [first, second, third]) await node.restart(await freePort());
  for (const node of [first, second, third]) node.network.apply(1, recorded);
  const place = (incarnation: number, { member }: PeerNode) => ({ ...member, incarnation });
  // The third one's address is given for the second one's.
  assert.equal(first.network.tryAddresses([place(2, third), place(9, third)]), 1);
  await until("it says whom it does not reach", () => {
    const lines = first.logger.lines.filter(({ message }) => /no connection/.test(message));
    return lines.some(({ fields }) => fields.address === recorded[1]?.clusterAddr) || undefined;
  });
  assert.equal(first.network.view(2)?.isConnected, false);
  first.network.tryAddresses([place(2, second)]);
  await connected([first, second]);
  await arrives(second, first, 33);
});

test("when all have moved, two that found the same member hear from it where the other one is", async (t) => {
  const all = (await nodes(t, 3)) as [PeerNode, PeerNode, PeerNode];
  const [first, second, third] = all;
  const recorded = all.map(({ member }) => member);
  for (const node of all) await node.restart(await freePort());
  for (const node of all) node.network.apply(1, recorded);
  third.network.tryAddresses([first.member]);
  await connected([first, third]);
  second.network.tryAddresses([first.member]);
  await connected(all);
  await arrives(third, second, 34);
});

test("a node that was away hears from a member it knows who the new ones are, and takes their calls", async (t) => {
  const all = (await nodes(t, 3)) as [PeerNode, PeerNode, PeerNode];
  const [first, second, third] = all;
  know(9, all, [first, third]);
  // It has been away since before the third joined.
  know(1, [first, second], [second]);
  await connected(all);
  await arrives(third, second, 14);
  await arrives(second, third, 15);
});

test("a large append does not delay a heartbeat much, and arrives whole", async (t) => {
  const [first, second] = (await nodes(t, 2)) as [PeerNode, PeerNode];
  know(1, [first, second]);
  await connected([first, second]);
  const data = new Uint8Array(4 * 1024 * 1024).fill(7);
  const entries = [{ term: 1, index: 2, kind: "data" as const, data }];
  const append: Message = {
    kind: "append",
    from: 1,
    to: 2,
    term: 20,
    previousIndex: 1,
    previousTerm: 1,
    commit: 1,
    entries,
  };
  first.network.send(2, { messages: [append, heartbeat(1, 2, 21)], note: NOTE });
  await until("both arrive", () => (second.heard(first, 20) && second.heard(first, 21)) || undefined);
  const kinds = second.events.received.map(({ message }) => message.kind);
  assert.ok(kinds.indexOf("heartbeat") <= kinds.indexOf("append"), kinds.join());
  const received = second.events.received.find(({ message }) => message.kind === "append")?.message;
  assert.deepEqual(received, append);
});

test("a node sends no Raft messages while its data belongs to a replaced lineage", async (t) => {
  const [first, second] = (await nodes(t, 2)) as [PeerNode, PeerNode];
  know(1, [first, second]);
  await connected([first, second]);
  await arrives(first, second, 5);
  first.network.setSuperseded(true);
  first.says(second, 6);
  first.network.setSuperseded(false);
  await arrives(first, second, 7);
  assert.equal(second.heard(first, 6), false);
});
