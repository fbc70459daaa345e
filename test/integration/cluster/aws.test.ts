// Accounts and keys of AWS, as moto has it, while leaders of three nodes are killed in the middle of a call. `npm run nightly -- aws-crashes`
// cuts each call that issue, revocation and rotation make, before AWS hears of it and after.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { ALL_RIGHTS, type Keys, Moto, motoMissing } from "#test/aws/moto.ts";
import { type Cut, RoadToAws } from "#test/aws/road-to-aws.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

/** Work that a killed leader has left is due 40 seconds later, and looked for once more after a minute. */
const ABANDONED_AFTER_MS = 300_000;
const isLong = process.env.COFFER_ALL_CRASHES === "1";

const both = (action: string, user: string): Cut[] => [
  { action, user, isHeard: false },
  { action, user, isHeard: true },
];
const ISSUE = isLong
  ? ["CreateUser", "PutUserPolicy", "CreateAccessKey"].flatMap((action) => both(action, "vault-"))
  : both("CreateAccessKey", "vault-").slice(1);
const REVOCATION = isLong
  ? ["ListAccessKeys", "DeleteAccessKey", "DeleteUserPolicy", "DeleteUser"].flatMap((action) =>
      both(action, "vault-"),
    )
  : both("DeleteAccessKey", "vault-").slice(1);
const ROTATION = isLong
  ? ["CreateAccessKey", "UpdateAccessKey", "DeleteAccessKey"].flatMap((action) => both(action, "robot"))
  : both("CreateAccessKey", "robot").slice(1);

describe("aws", { skip: motoMissing() }, async () => {
  const [moto, cluster] = await Promise.all([Moto.start(), startCluster({ nodes: 3 })]);
  const road = await RoadToAws.start(moto.origin);
  after(() => Promise.all([road, cluster, moto].map((one) => one[Symbol.asyncDispose]())));
  process.on("exit", (code) => {
    if (code !== 0) process.stderr.write(cluster.output);
  });
  await moto.iam("CreateUser", { UserName: "robot" });
  const root = cluster.root(cluster.node(0));
  await writeUntilTaken(root, "/v1/sys/mounts/aws", { type: "aws" });
  const { id: access_key, secret: secret_key } = moto.admin;
  const endpoints = { iam_endpoint: road.origin, sts_endpoint: road.origin };
  await writeUntilTaken(root, "/v1/aws/config/root", { access_key, secret_key, ...endpoints });
  await writeUntilTaken(root, "/v1/aws/roles/web", {
    credential_type: "iam_user",
    policy_document: ALL_RIGHTS,
  });

  /** @param begin what leads to that call; absent: the server does so itself */
  async function killLeaderAt(cut: Cut, begin?: () => Promise<unknown>): Promise<void> {
    let leader = await cluster.leader();
    const killed = road.cut(cut, async () => {
      leader = await cluster.leader();
      await leader.end("SIGKILL");
    });
    await Promise.all([killed, begin?.().catch(() => undefined)]);
    await leader.start();
    await cluster.whole();
  }
  const client = async () => cluster.root(await cluster.leader());
  const users = async () => {
    const xml = await moto.iam("ListUsers");
    const members = xml.matchAll(/<member>([\s\S]*?)<\/member>/g);
    return [...members]
      .map(([, one = ""]) => xmlText(one, "UserName") ?? "")
      .filter((name) => /^vault-/.test(name));
  };
  const leases = async (): Promise<string[]> => {
    const response = await (await client()).list("/v1/sys/leases/lookup/aws/creds/web");
    return response.status === 200 ? response.json.data.keys : [];
  };

  test("no account is without a lease, and none outlives it", { timeout: 1_800_000 }, async () => {
    const given: Keys[] = [];
    const ask = async () => {
      const response = (await (await client()).get("/v1/aws/creds/web")).expect(200);
      given.push({ id: response.json.data.access_key, secret: response.json.data.secret_key });
    };
    for (const cut of ISSUE) await killLeaderAt(cut, ask);
    await ask();
    const isEven = async () => (await users()).length === (await leases()).length || undefined;
    // The end of all accounts, below, shows the same.
    if (isLong) await until("as many accounts as leases", isEven, ABANDONED_AFTER_MS);
    for (const keys of given) assert.ok(await moto.callerOf(keys), "a key that was given works");
    for (const cut of REVOCATION) {
      await ask();
      await killLeaderAt(cut, async () =>
        (await client()).put("/v1/sys/leases/revoke-prefix/aws/creds/web", { sync: false }),
      );
    }
    await (await client()).put("/v1/sys/leases/revoke-prefix/aws/creds/web", { sync: false });
    await until("no account", async () => (await users()).length === 0 || undefined, ABANDONED_AFTER_MS);
    await until("no lease", async () => (await leases()).length === 0 || undefined, ABANDONED_AFTER_MS);
  });

  test("a static role returns a working key at any time", { timeout: 1_800_000 }, async () => {
    await writeUntilTaken(await client(), "/v1/aws/static-roles/robot", {
      username: "robot",
      rotation_period: "1m",
    });
    const seen = new Set<string>();
    let isDone = false;
    const reading = (async () => {
      while (!isDone) {
        await delay(200);
        const node = cluster.running[seen.size % cluster.running.length] ?? cluster.node(0);
        const response = await cluster
          .root(node)
          .get("/v1/aws/static-creds/robot")
          .catch(() => undefined);
        if (response?.status !== 200) continue;
        const { access_key: id, secret_key: secret } = response.json.data;
        seen.add(id);
        assert.ok(await moto.callerOf({ id, secret }), `key number ${seen.size} works`);
      }
    })();
    for (const cut of ROTATION) {
      await Promise.race([killLeaderAt(cut), reading]);
      if (cut.action !== "CreateAccessKey" || !cut.isHeard) continue;
      // Coffer cannot tell that the key is its own, so the rotation waits for an operator.
      const lost = Object.keys(await moto.keysOf("robot")).filter((id) => !seen.has(id));
      assert.equal(lost.length, 1);
      await moto.iam("DeleteAccessKey", { UserName: "robot", AccessKeyId: lost.join() });
    }
    const known = seen.size;
    await Promise.race([
      until("one more key", () => seen.size > known || undefined, ABANDONED_AFTER_MS),
      reading,
    ]);
    isDone = true;
    await reading;
    assert.ok(Object.keys(await moto.keysOf("robot")).length <= 2);
  });
});
