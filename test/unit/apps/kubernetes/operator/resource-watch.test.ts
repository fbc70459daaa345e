// The mirror of a kind of resources, with an API that does not do what one expects.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubernetesObject } from "#apps/kubernetes/operator/cluster/objects.ts";
import { SECRETS } from "#apps/kubernetes/operator/cluster/objects.ts";
import { ResourceWatch } from "#apps/kubernetes/operator/cluster/resource-watch.ts";
import { FakeResources } from "#test/fakes/fake-resources.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

function watchOf({ client }: FakeResources) {
  const logger = recordingLogger();
  const changes: string[] = [];
  const onChange = ({ metadata }: KubernetesObject, present: boolean) =>
    changes.push(`${present ? "" : "no "}${metadata.name}`);
  const watch = new ResourceWatch({ client, kind: SECRETS, namespace: "shop", logger, onChange });
  watch.start();
  return { watch, changes, logger };
}

const FOLDER = "/api/v1/namespaces/shop/secrets";

test("watches that the API closes immediately are retried with backoff", async () => {
  await using api = await FakeResources.start();
  const watchedAtMs: number[] = [];
  api.fault = ({ query }) => {
    if (!query.has("watch")) return undefined;
    watchedAtMs.push(performance.now());
    return "end";
  };
  const { watch } = watchOf(api);
  using _ = watch;
  await until("five watches", () => watchedAtMs.length >= 5 || undefined);
  // The waits are 200 ms, 400 ms and so on, less a quarter each at most.
  const [first = 0, , , , fifth = 0] = watchedAtMs;
  assert.ok(fifth - first > 1000, `${fifth - first} ms`);
});

test("objects that are too large for one response come in smaller pages", async () => {
  await using api = await FakeResources.start();
  const note = "x".repeat(150_000);
  for (let at = 0; at < 45; at++)
    api.put(`${FOLDER}/large-${at}`, { metadata: { name: "", uid: "", annotations: { note } } });
  const { watch } = watchOf(api);
  using _ = watch;
  await watch.listed;
  assert.equal([...watch.objects].length, 45);
});

test("an API under load may take its time for a list", async () => {
  await using api = await FakeResources.start();
  api.fault = async ({ query }) => {
    if (query.has("limit")) await new Promise((resolve) => setTimeout(resolve, 6000).unref());
    return undefined;
  };
  const { watch, logger } = watchOf(api);
  using _ = watch;
  await Promise.race([watch.listed, until("a warning", () => logger.lines[0])]);
  assert.deepEqual(logger.lines, []);
});
