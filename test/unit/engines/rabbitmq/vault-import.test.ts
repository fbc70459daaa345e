// What a Vault keeps of RabbitMQ comes along.
import assert from "node:assert/strict";
import { test } from "node:test";
import { rabbitmqEngine } from "#engines/rabbitmq/rabbitmq-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("access, terms and roles of a Vault work as before", async () => {
  const vhosts = { "/": { configure: ".*", write: ".*", read: ".*" } };
  const vhost_topics = { "/": { "amq.topic": { write: ".*", read: ".*" } } };
  const { core } = await imported(rabbitmqEngine, {
    "config/connection": {
      connection_uri: "http://127.0.0.1:1",
      username: "u",
      password: "p",
      password_policy: "",
      username_template: "x-{{random 5}}",
    },
    "config/lease": { ttl: 3_600_000_000_000, max_ttl: 7_200_000_000_000 },
    "role/a": { tags: "administrator", vhosts, vhost_topics },
  });
  assert.deepEqual((await core.get("old/roles/a")).data, { tags: "administrator", vhosts, vhost_topics });
  assert.deepEqual((await core.get("old/config/lease")).data, { ttl: 3600, max_ttl: 7200 });
});
