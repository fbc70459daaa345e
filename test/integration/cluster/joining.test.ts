// The way into a cluster as a stranger finds it: anybody may ask for a challenge, only a holder of the seal can answer it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { type JoinRequest, joinKey, proveJoin } from "#cluster/membership/joining/join-protocol.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { openAsHolder } from "#seals/holder-secret.ts";
import { decodeKeyText } from "#seals/key-text.ts";
import { joinShares } from "#seals/shamir-seal.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { assertRejected } from "#test/security/rejection.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const server = await UnsealedServer.start({ tls: false });
after(() => server[Symbol.asyncDispose]());

const BOOTSTRAP = "/v1/sys/storage/raft/bootstrap";
const WISH: JoinRequest = {
  incarnation: 77,
  nodeId: "newcomer",
  clusterAddr: "127.0.0.1:1",
  forwardingAddr: "127.0.0.1:2",
  pins: ["ab".repeat(32)],
  // Without a vote: the one node that runs is to stay able to decide alone.
  isNonVoter: true,
};

interface Challenge {
  readonly challenge: string;
  readonly sealed_secret: string;
}

async function challenge(serverId = WISH.nodeId, pin = WISH.pins[0]): Promise<Challenge> {
  const asked = { server_id: serverId, certificate_sha256: pin };
  return (await server.anybody.put(`${BOOTSTRAP}/challenge`, asked)).expect(200).data as never;
}

function respond(joinRequest: JoinRequest, text: string, proof: Uint8Array): Promise<HttpResponse> {
  return server.anybody.put(`${BOOTSTRAP}/answer`, {
    server_id: joinRequest.nodeId,
    challenge: text,
    answer: encodeBase64(proof),
    incarnation: String(joinRequest.incarnation),
    cluster_addr: joinRequest.clusterAddr,
    forwarding_addr: joinRequest.forwardingAddr,
    certificate_sha256: joinRequest.pins[0],
    non_voter: joinRequest.isNonVoter,
  });
}

/** Takes the unseal key. */
function keyOf({ sealed_secret: sealed }: Challenge): Uint8Array {
  const unsealKey = joinShares([decodeKeyText(server.unsealKey)]);
  assert.ok(unsealKey instanceof Secret);
  const secret = openAsHolder(unsealKey, decodeBase64(sealed) ?? new Uint8Array(0));
  assert.ok(secret);
  return joinKey(secret.reveal());
}

test("a challenge never contains the sealed root key", async () => {
  const given = await challenge();
  assert.deepEqual(Object.keys(given).sort(), ["challenge", "seal_config", "sealed_secret"]);
});

test("R20: a wrong response, a made-up challenge and a name without end are rejected", async () => {
  const { challenge: text } = await challenge();
  assertRejected(await respond(WISH, text, new Uint8Array(32)), 400, "invalid answer given");
  assertRejected(await respond(WISH, "made-up", new Uint8Array(32)), 400, "invalid answer given");
  for (const path of ["challenge", "answer"]) {
    const rejected = await server.anybody.put(`${BOOTSTRAP}/${path}`, { server_id: "x".repeat(10_000) });
    assertRejected(rejected, 400, "server id exceeds max length");
  }
});

test("R20: a reused response repeats only the same join; a name that is taken stays taken", async () => {
  const given = await challenge();
  const { challenge: text } = given;
  const key = keyOf(given);
  const proof = proveJoin(key, text, WISH);
  for (const change of [{ incarnation: 78 }, { pins: ["cd".repeat(32)] }, { isNonVoter: false }]) {
    assertRejected(await respond({ ...WISH, ...change }, text, proof), 400, "invalid answer given");
  }
  (await respond(WISH, text, proof)).expect(200);
  (await respond(WISH, text, proof)).expect(200);
  const configuration = await server.root.get("/v1/sys/storage/raft/configuration");
  const servers: { node_id: string; voter: boolean }[] = configuration.expect(200).json.data.config.servers;
  assert.deepEqual(
    servers.filter(({ node_id }) => node_id === WISH.nodeId).map(({ voter }) => voter),
    [false],
  );
  const own = servers.find(({ voter }) => voter)?.node_id ?? "";
  const other = { ...WISH, incarnation: 79, nodeId: own };
  const second = await challenge(own);
  assertRejected(
    await respond(other, second.challenge, proveJoin(keyOf(second), second.challenge, other)),
    400,
    /is a member, and can be reached/,
  );
});

test("R21: who says on the API port that a member has forwarded the request is a stranger all the same", async () => {
  const headers = {
    "X-Vault-Forwarded": "true",
    "X-Vault-Forward": "active-node",
    "X-Forwarded-For": "10.0.0.1",
    "X-Vault-Request-Identity": "root",
    "X-Coffer-Member": "1",
  };
  const rejected = await server.anybody.send({ method: "GET", path: "/v1/sys/mounts", headers });
  assertRejected(rejected, 403, /permission denied/);
});

test("CVE-2024-8185: challenges are not remembered: thousands of them take no memory", async () => {
  const ask = (from: number) =>
    Promise.all(Array.from({ length: 100 }, (_, at) => challenge(`${from}-${at}-${"n".repeat(200)}`)));
  for (let at = 0; at < 15; at++) await ask(at);
  const before = residentMib();
  for (let at = 100; at < 125; at++) await ask(at);
  assert.ok(residentMib() - before < 40, `${before} to ${residentMib()} MiB`);
});

function residentMib(): number {
  const status = readFileSync(`/proc/${server.process.pid}/status`, "utf8");
  return Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1]) / 1024;
}
