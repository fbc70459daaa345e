import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setTimeout as delay, setImmediate } from "node:timers/promises";
import { KubernetesApi, KubernetesRegistration } from "#apps/server/registration/kubernetes-registration.ts";
import { type LabelPrefix, type PodState, podLabels } from "#apps/server/registration/pod-labels.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";
import { FakeKubernetesApi } from "#test/fakes/fake-kubernetes-api.ts";

const ACTIVE: PodState = { isActive: true, isSealed: false, isInitialized: true };
const STANDBY: PodState = { ...ACTIVE, isActive: false };

function registered(
  t: TestContext,
  api: FakeKubernetesApi,
  state: () => PodState,
  labelPrefixes: readonly LabelPrefix[] = ["vault"],
) {
  const logger = new RecordingLogger();
  const registration = new KubernetesRegistration({
    pod: new KubernetesApi({
      host: "127.0.0.1",
      port: api.port,
      serviceAccount: api.folder,
      namespace: "vault",
      podName: "coffer-0",
    }),
    state,
    version: "1.21.4",
    labelPrefixes,
    // Checks and retries come ten times as often. The stop keeps the product's own time limit.
    pause: (ms, signal) =>
      (signal ? delay(ms / 10, undefined, { signal }) : delay(ms, undefined, { ref: false })).catch(() => {}),
    logger,
  });
  registration.start();
  t.after(() => registration.close());
  return { registration, logger };
}

async function labelled(api: FakeKubernetesApi, wanted: Readonly<Record<string, string>>): Promise<void> {
  const deadline = Date.now() + 10_000;
  const isSo = () =>
    Object.entries(wanted).every(([name, value]) => api.pod.metadata.labels?.[name] === value);
  while (!isSo()) {
    if (Date.now() > deadline) throw new Error(`the labels are ${JSON.stringify(api.pod.metadata.labels)}`);
    await delay(5);
  }
}

test("a pod without labels gets them as a whole, one with labels keeps its own", async (t) => {
  await using bare = await FakeKubernetesApi.start();
  await using labels = await FakeKubernetesApi.start({ app: "coffer", "vault-active": "true" });
  registered(t, bare, () => STANDBY);
  registered(t, labels, () => STANDBY);
  const expected = {
    "vault-active": "false",
    "vault-initialized": "true",
    "vault-perf-standby": "false",
    "vault-sealed": "false",
    "vault-version": "1.21.4",
  };
  await labelled(bare, expected);
  await labelled(labels, expected);
  assert.deepEqual(bare.pod.metadata.labels, expected);
  assert.deepEqual(labels.pod.metadata.labels, { app: "coffer", ...expected });
});

test("a change is said once, and nothing but the change", async (t) => {
  await using api = await FakeKubernetesApi.start({ app: "coffer" });
  let state = STANDBY;
  registered(t, api, () => state);
  await labelled(api, { "vault-active": "false" });
  state = ACTIVE;
  await labelled(api, { "vault-active": "true" });
  await delay(100);
  assert.deepEqual(api.patches.slice(1), [
    [{ op: "add", path: "/metadata/labels/vault-active", value: "true" }],
  ]);
});

test("while the API rejects, the newest state is kept for when it does not, and the log says why", async (t) => {
  await using api = await FakeKubernetesApi.start({});
  let state = STANDBY;
  const { logger } = registered(t, api, () => state);
  await labelled(api, { "vault-active": "false" });
  api.rejection = { status: 500, message: "etcdserver: leader changed" };
  state = ACTIVE;
  while (!JSON.stringify(logger.lines).includes("leader changed")) await delay(5);
  state = { ...STANDBY, isSealed: true };
  api.rejection = undefined;
  await labelled(api, { "vault-active": "false", "vault-sealed": "true" });
  assert.ok(!api.patches.some((patch) => JSON.stringify(patch).includes('vault-active","value":"true"')));
});

test("a rotated token is taken up", async (t) => {
  await using api = await FakeKubernetesApi.start({});
  let state = STANDBY;
  registered(t, api, () => state);
  await labelled(api, { "vault-active": "false" });
  api.rotateToken("second-token");
  state = ACTIVE;
  await labelled(api, { "vault-active": "true" });
});

test("a new leader corrects the label of one that was killed, and no other cluster's", async (t) => {
  await using api = await FakeKubernetesApi.start({ "vault-active": "false" });
  api.addPod("coffer-1", "coffer", { "vault-active": "true", "vault-sealed": "false" });
  api.addPod("coffer-2", "coffer", { "vault-active": "false" });
  api.addPod("other-0", "other", { "vault-active": "true" });
  let state = STANDBY;
  registered(t, api, () => state);
  await delay(50);
  assert.equal(api.others.get("coffer-1")?.metadata.labels?.["vault-active"], "true");
  state = ACTIVE;
  await labelled(api, { "vault-active": "true" });
  while (api.podsWith("vault-active=true").length > 2) await delay(5);
  assert.deepEqual(
    api.podsWith("vault-active=true").map(({ metadata }) => metadata.name),
    ["coffer-0", "other-0"],
  );
  assert.equal(api.others.get("coffer-1")?.metadata.labels?.["vault-sealed"], "false");
});

test("under OpenBao's chart its labels are kept as well, on former leaders too", async (t) => {
  await using api = await FakeKubernetesApi.start({});
  api.addPod("coffer-1", "coffer", { "vault-active": "true", "openbao-active": "true" });
  registered(t, api, () => ACTIVE, ["vault", "openbao"]);
  await labelled(api, { "vault-active": "true", "openbao-active": "true", "openbao-sealed": "false" });
  while (api.podsWith("vault-active=true").length > 1) await delay(5);
  assert.deepEqual(api.others.get("coffer-1")?.metadata.labels, {
    "vault-active": "false",
    "openbao-active": "false",
  });
});

test("an active node whose own label was taken away puts it back", async (t) => {
  await using api = await FakeKubernetesApi.start({});
  registered(t, api, () => ACTIVE);
  await labelled(api, { "vault-active": "true" });
  api.pod = { metadata: { ...api.pod.metadata, labels: { "vault-active": "false" } } };
  await labelled(api, { "vault-active": "true" });
});

/** A leader whose successor appears in the given pod list. @returns what it did while it handed over */
async function handOver(successorInList: number, after = STANDBY): Promise<string[]> {
  const events: string[] = [];
  const isLabeled = Promise.withResolvers<void>();
  let [state, lists] = [ACTIVE, 0];
  const registration = new KubernetesRegistration({
    pod: {
      labels: async () => podLabels(ACTIVE, "1.21.4"),
      patch: async ([first]) => void events.push(`active=${first?.value} after ${lists} lists`),
      activePods: async () => ({
        hasThis: true,
        others: !state.isActive && ++lists >= successorInList ? ["coffer-1"] : [],
      }),
    },
    state: () => state,
    version: "1.21.4",
    labelPrefixes: ["vault"],
    pause: (ms) => {
      isLabeled.resolve();
      if (ms > 1000) events.push("kept serving");
      return setImmediate();
    },
    logger: new RecordingLogger(),
  });
  registration.start();
  await isLabeled.promise;
  await registration.handOver(async () => {
    state = after;
  });
  const seen = [...events];
  await registration.close();
  return seen;
}

test("a stopping leader keeps its label until its successor has one, and then keeps serving", async () => {
  assert.deepEqual(await handOver(3), ["active=false after 3 lists", "kept serving"]);
});

test("a former leader without a successor drops its label after five seconds", async () => {
  assert.ok((await handOver(Number.POSITIVE_INFINITY)).includes("active=false after 50 lists"));
});

test("a leader that cannot transfer leadership stops without waiting", async () => {
  assert.deepEqual(await handOver(1, ACTIVE), []);
});

test("a stopped node is no longer selected", async (t) => {
  await using api = await FakeKubernetesApi.start({});
  const { registration } = registered(t, api, () => ACTIVE);
  await labelled(api, { "vault-active": "true" });
  await registration.close();
  const { labels } = api.pod.metadata;
  assert.equal(labels?.["vault-active"], "false");
  assert.equal(labels?.["vault-sealed"], "true");
  assert.equal(labels?.["vault-initialized"], "false");
});

test("a node that stops while it is being labelled corrects its own label, and no other one's", async (t) => {
  await using api = await FakeKubernetesApi.start({ "vault-active": "false" });
  api.addPod("coffer-1", "coffer", { "vault-active": "true" });
  const { registration } = registered(t, api, () => ACTIVE);
  await registration.close();
  assert.equal(api.pod.metadata.labels?.["vault-active"], "false");
  assert.equal(api.others.get("coffer-1")?.metadata.labels?.["vault-active"], "true");
});

test("an unresponsive API does not delay shutdown, and is logged", async () => {
  const logger = new RecordingLogger();
  const never = () => new Promise<never>(() => {});
  const registration = new KubernetesRegistration({
    pod: { labels: never, activePods: never, patch: never },
    state: () => ACTIVE,
    version: "1.21.4",
    labelPrefixes: ["vault"],
    pause: async () => {},
    logger,
  });
  registration.start();
  await registration.close();
  assert.match(JSON.stringify(logger.lines), /could not set the pod's labels while stopping.*took over/);
});

test("an API that is not there delays a stop by little", async (t) => {
  const api = await FakeKubernetesApi.start({});
  const { registration, logger } = registered(t, api, () => ACTIVE);
  await labelled(api, { "vault-active": "true" });
  await api[Symbol.asyncDispose]();
  const startedMs = performance.now();
  await registration.close();
  assert.ok(performance.now() - startedMs < 2000);
  assert.match(JSON.stringify(logger.lines), /could not set the pod's labels while stopping/);
});
