// Replays the reviews in COFFER_TEST_DATA, and compares the patched pods with those of vault-k8s.
// To record them, run `vault-k8s agent-inject` with its own TLS certificate and a fake Kubernetes API, and
// POST admission reviews to /mutate. Cover the annotations, the server's settings, and invalid pods and
// requests. cases.json is an array of `Recorded`: `settings` is the server's environment without its address
// and certificate files, and `patch` is decoded from Base64. Set `messagePrefix` if the rest of a message
// comes from a Go library.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { applyPatch, type Operation } from "rfc6902";
import { externalData } from "#test/external-data.ts";
import { RunningInjector } from "#test/injector/running-injector.ts";

interface Review {
  kind: string;
  apiVersion: string;
  request: { uid: string; object: Pod };
}

interface Recorded {
  name: string;
  settings: Record<string, string>;
  headers?: Record<string, string>;
  review: string | Review;
  response:
    | { httpStatus: number; text: string }
    | {
        kind: string;
        apiVersion: string;
        response: { uid: string; allowed: boolean; status?: { message: string }; patch?: Operation[] };
      };
  messagePrefix?: string;
}

interface Named {
  name: string;
}

interface Container extends Named {
  securityContext?: { seccompProfile?: object };
  resources?: Record<string, Record<string, string | number>>;
  env?: (Named & { value?: string })[] | undefined;
  volumeMounts?: (Named & { mountPath: string })[] | undefined;
}

interface Pod {
  spec: { volumes?: Named[] | undefined; containers: Container[]; initContainers?: Container[] };
}

const { folder, skip } = externalData("vectors/injector");
const FILE = join(folder, "cases.json");
/**
 * Faults of the original: it loses volumes of a pod that has none, and fields of init containers that it does not know.
 * Here they are what they were.
 */
const MENDED = new Set(["pod/no-volume-list", "pod/init-containers-rewritten"]);

test("pods get what vault-k8s gives them", { skip }, async (t) => {
  const cases = JSON.parse(readFileSync(FILE, "utf8")) as Recorded[];
  const bySettings = Map.groupBy(cases, ({ settings }) => JSON.stringify(settings));
  for (const [settings, recorded] of bySettings) {
    await using injector = await RunningInjector.start(JSON.parse(settings));
    for (const one of recorded) await t.test(one.name, () => replay(injector, one));
  }
});

async function replay(
  injector: RunningInjector,
  { name, review, headers, response, messagePrefix }: Recorded,
) {
  const body = typeof review === "string" ? review : JSON.stringify(review);
  const { status, text } = await injector.review(body, headers);
  if ("httpStatus" in response) {
    assert.deepEqual({ httpStatus: status, text }, response);
    return;
  }
  assert.equal(status, 200, text);
  const given = JSON.parse(text);
  const { uid, allowed, status: rejection, patch } = response.response;
  assert.deepEqual([given.kind, given.apiVersion], [response.kind, response.apiVersion]);
  assert.deepEqual([given.response.uid, given.response.allowed], [uid, allowed]);
  const message = given.response.status?.message;
  if (messagePrefix !== undefined) assert.ok(message.startsWith(messagePrefix), message);
  else assert.equal(message, rejection?.message);
  const operations =
    given.response.patch && JSON.parse(Buffer.from(given.response.patch, "base64").toString());
  assert.equal(operations === undefined, patch === undefined);
  if (!patch || typeof review === "string") return;
  const { object } = review.request;
  if (!MENDED.has(name)) assert.deepEqual(comparable(object, operations), comparable(object, patch));
  else
    assert.ok(comparable(object, operations).spec.volumes?.some((volume) => volume.name === "vault-secrets"));
}

/** The pod after a patch, with sorted lists where the original leaves the order to chance. */
function comparable(object: Pod, operations: readonly Operation[]): Pod {
  const pod = structuredClone(object);
  const failures = applyPatch(pod, [...operations]).filter((failure) => failure !== null);
  assert.deepEqual(failures, []);
  const containers = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
  const folders = containers.flatMap(({ volumeMounts = [] }) =>
    volumeMounts.map(({ name, mountPath }): [string, string] => [name, mountPath]),
  );
  const places = new Map(folders);
  // Their numbers are given by chance.
  const renamed = <T extends Named>(entry: T): T =>
    entry.name.startsWith("vault-secrets-custom-")
      ? { ...entry, name: `volume of ${places.get(entry.name)}` }
      : entry;
  pod.spec.volumes = pod.spec.volumes?.map(renamed).sort(by(({ name }) => name));
  for (const container of containers) {
    container.volumeMounts = container.volumeMounts?.map(renamed).sort(by(({ mountPath }) => mountPath));
    // The original gives agents none, and restricted namespaces reject them.
    if (container.name.startsWith("vault-agent")) delete container.securityContext?.seccompProfile;
    container.env = container.env?.map(readable).sort(by(({ name }) => name));
    for (const amounts of Object.values(container.resources ?? {})) {
      for (const [resource, amount] of Object.entries(amounts)) amounts[resource] = numberOf(String(amount));
    }
  }
  return pod;
}

function readable(variable: Named & { value?: string }): Named & { value?: string } {
  if (variable.name !== "VAULT_CONFIG") return variable;
  const config = JSON.parse(Buffer.from(variable.value ?? "", "base64").toString());
  config.template?.sort(
    by(
      (template: { destination: string; contents?: string }) =>
        `${template.destination} ${template.contents}`,
    ),
  );
  return { name: variable.name, value: config };
}

/** 0.5 and 500m are one amount. */
function numberOf(quantity: string): number {
  const [, digits, unit = ""] = /^([\d.]+)(m|Mi|Gi)?$/.exec(quantity) ?? assert.fail(quantity);
  return Number(digits) * ({ m: 0.001, Mi: 2 ** 20, Gi: 2 ** 30 }[unit] ?? 1);
}

function by<T>(key: (entry: T) => string): (a: T, b: T) => number {
  return (a, b) => (key(a) < key(b) ? -1 : 1);
}
