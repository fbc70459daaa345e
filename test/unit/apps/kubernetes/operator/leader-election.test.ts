// A leader stops in time when another operator may take over.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { LeaderElection } from "#apps/kubernetes/operator/cluster/leader-election.ts";
import { ClusterClient } from "#apps/kubernetes/operator/cluster/objects.ts";
import { FakeResources } from "#test/fakes/fake-resources.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const LEASE = "/apis/coordination.k8s.io/v1/namespaces/vault/leases/operator";
/** Another operator takes over after 15 seconds without a renewal. */
const LEASE_MS = 15_000;

function electionAt({ client }: FakeResources) {
  const names = { namespace: "vault", leaseName: "operator", identity: "a" };
  const hasty = new ClusterClient(client.endpoint, 5000);
  return new LeaderElection({ client: hasty, ...names, logger: recordingLogger() });
}

describe("the leader lease", { concurrency: true }, () => {
  test("is lost as soon as another operator has it", async () => {
    await using api = await FakeResources.start();
    const election = electionAt(api);
    const stop = new AbortController();
    assert.ok(await election.acquire(stop.signal));
    const lost = election.holdUntilLost(stop.signal);
    const spec = { holderIdentity: "b", leaseDurationSeconds: 15, renewTime: "now" };
    api.put(LEASE, { spec });
    api.calls.length = 0;
    await lost;
    // The renewal that is rejected, and the question who has it.
    assert.deepEqual(
      api.calls.map(({ method }) => method),
      ["PUT", "GET"],
    );
  });

  test("is distrusted before it expires even if the API responds late, and trusted again after a renewal", async () => {
    await using api = await FakeResources.start();
    const election = electionAt(api);
    const stop = new AbortController();
    assert.ok(await election.acquire(stop.signal));
    const renewedMs = performance.now();
    let calls = 0;
    // The first call has no response, the next one has it just before its time limit, and the renewal has none.
    api.fault = async () => {
      if (++calls !== 2) return "hang";
      await new Promise((resolve) => setTimeout(resolve, 4800).unref());
      return undefined;
    };
    const lost = election.holdUntilLost(stop.signal);
    await until("doubt", () => !election.isHeld || undefined);
    assert.ok(performance.now() - renewedMs < LEASE_MS);
    api.fault = () => undefined;
    await until("certainty", () => election.isHeld || undefined);
    stop.abort();
    await lost;
    assert.equal(api.objects.get(LEASE)?.spec.holderIdentity, "");
  });

  test("stays with its holder after an outage of the API, in which nobody could renew it", async () => {
    await using api = await FakeResources.start();
    const spec = { holderIdentity: "b", leaseDurationSeconds: 3 };
    const stop = new AbortController();
    api.put(LEASE, { spec: { ...spec, renewTime: "before" } });
    const acquiring = electionAt(api).acquire(stop.signal);
    const looks = (least: number) => until(`${least} looks`, () => api.calls.length >= least || undefined);
    await looks(1);
    api.fault = () => [503, "starting"];
    await looks(4);
    api.fault = () => undefined;
    await looks(5);
    api.put(LEASE, { spec: { ...spec, renewTime: "after" } });
    await looks(6);
    stop.abort();
    assert.equal(await acquiring, false);
    assert.equal(api.objects.get(LEASE)?.spec.holderIdentity, "b");
  });
});
