// Users of a real RabbitMQ.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { rabbitmqEngine } from "#engines/rabbitmq/rabbitmq-engine.ts";
import { engineCore } from "#test/core-harness/engine-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { unleasedAccounts } from "#test/effects/unleased-accounts.ts";
import { RabbitMq, rabbitMqMissing } from "#test/rabbitmq/rabbitmq.ts";

const skip = rabbitMqMissing();
const server = skip ? undefined : await RabbitMq.start();
after(() => server?.[Symbol.asyncDispose]());

const RIGHTS = { configure: "", write: "^orders$", read: ".*" };
const TOPICS = { "/": { "amq.topic": { write: "^orders", read: ".*" } } };

async function connected({ url }: RabbitMq, config: object = {}): Promise<TestCore> {
  const core = await engineCore(rabbitmqEngine, url);
  const root = { connection_uri: url, username: "guest", password: "guest" };
  const { status, errors } = await core.post("rabbitmq/config/connection", { ...root, ...config });
  assert.equal(status, 204, errors.join());
  return core;
}

test("a user has the role's permissions, and is deleted with the lease", { skip }, async () => {
  assert.ok(server);
  const core = await connected(server);
  core.startLeaderTasks();
  // As Terraform's provider sends it.
  const role = {
    tags: "monitoring",
    vhosts: JSON.stringify({ "/": RIGHTS }),
    vhost_topics: JSON.stringify(TOPICS),
  };
  assert.equal((await core.post("rabbitmq/roles/web", role)).status, 204);
  await core.post("rabbitmq/config/lease", { ttl: "1h", max_ttl: "2h" });
  const { body } = await core.get("rabbitmq/creds/web");
  assert.equal(body.lease_duration, 3600);
  const { username, password } = body.data;
  const own = (await server.get("whoami", { username, password })) as { tags: string[] };
  assert.deepEqual(own.tags, ["monitoring"]);
  assert.deepEqual(await server.get(`users/${username}/permissions`), [
    { user: username, vhost: "/", ...RIGHTS },
  ]);
  assert.deepEqual(await server.get(`users/${username}/topic-permissions`), [
    { user: username, vhost: "/", exchange: "amq.topic", ...TOPICS["/"]["amq.topic"] },
  ]);
  assert.deepEqual(await unleasedAccounts(await connected(server)), [username]);
  const renewal = { lease_id: body.lease_id, increment: "9h" };
  assert.ok((await core.post("sys/leases/renew", renewal)).body.lease_duration <= 7200);
  assert.equal((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
  assert.deepEqual(await server.users(), ["guest"]);
  await stopped(core);
});

test("a user whose permissions cannot be set is deleted", { skip }, async () => {
  assert.ok(server);
  const core = await connected(server);
  await core.post("rabbitmq/roles/lost", { vhosts: { none: RIGHTS } });
  const { status, errors } = await core.get("rabbitmq/creds/lost");
  assert.equal(status, 502);
  assert.match(errors[0] ?? "", /returned 400: vhost_or_user_not_found/);
  assert.deepEqual(await server.users(), ["guest"]);
});

test("a template that names an existing user does not change that user", { skip }, async () => {
  assert.ok(server);
  const core = await connected(server, { username_template: "guest" });
  await core.post("rabbitmq/roles/web", { tags: "monitoring" });
  const { status, errors } = await core.get("rabbitmq/creds/web");
  assert.deepEqual([status, errors], [502, ['RabbitMQ already has a user "guest"']]);
  assert.ok(await server.get("whoami"));
});

test("settings with which nobody gets in are not stored", { skip }, async () => {
  assert.ok(server);
  const core = await engineCore(rabbitmqEngine, server.url);
  const wrong = { connection_uri: server.url, username: "guest", password: "secret-no" };
  const { status, errors } = await core.post("rabbitmq/config/connection", wrong);
  assert.equal(status, 400);
  assert.match(
    errors[0] ?? "",
    /^failed to validate the connection: RabbitMQ at .* returned 401: Login failed$/,
  );
  await core.post("rabbitmq/roles/web", { tags: "monitoring" });
  assert.match((await core.get("rabbitmq/creds/web")).errors[0] ?? "", /config\/connection is missing/);
});

test("a right that is misspelt is rejected, since it would be none", async () => {
  const core = await engineCore(rabbitmqEngine);
  const { errors } = await core.post("rabbitmq/roles/web", { vhosts: { "/": { wirte: ".*" } } });
  assert.deepEqual(errors, ['vhosts: "wirte" is not one of configure, write, read']);
});
