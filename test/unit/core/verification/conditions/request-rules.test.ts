import assert from "node:assert/strict";
import { test } from "node:test";
import {
  isFailureStatus,
  ofFailingRequests,
  ResponseHistory,
} from "#core/verification/conditions/request-rules.ts";

/** At that second, so many requests to a mount's path end with a status. */
type Burst = readonly [second: number, count: number, status: number, place?: string];

function reported(
  bursts: readonly Burst[],
  { atSecond = 0, sinceMs = 0, overloadAgeMs = Infinity } = {},
): string[] {
  const history = new ResponseHistory();
  for (const [second, requests, code, place = "auth/k8s/ login"] of bursts) {
    const [mount = "", subject = ""] = place.split(" ");
    const failed = isFailureStatus(code) ? { failures: requests, status: code } : { failures: 0, status: 0 };
    history.add([{ mount, subject, requests, ...failed, atMs: second * 1000 }]);
  }
  const failing = history.failing(1000 * (atSecond || (bursts.at(-1)?.[0] ?? 0)), sinceMs);
  return ofFailingRequests(failing, overloadAgeMs).map(
    ({ severity, mount = "node" }) => `${severity} ${mount}`,
  );
}

const DOWN = ["fail auth/k8s/"];
const CASES: readonly [string, readonly Burst[], readonly string[]][] = [
  ["five failed logins", [[1, 5, 502]], DOWN],
  ["one command with its retries", [[1, 3, 502]], []],
  ["errors of clients", [[1, 99, 403]], []],
  [
    "a quota that is used up",
    [
      [1, 5, 200],
      [1, 25, 429],
    ],
    ["warn auth/k8s/"],
  ],
  [
    "a minority of failures",
    [
      [1, 10, 502],
      [2, 10, 200],
    ],
    [],
  ],
  ["one failed login per minute", [1, 61, 121, 181, 241].map((second) => [second, 1, 502]), DOWN],
  [
    "an outage after many successes",
    [
      [1, 1, 502],
      [2, 9999, 200],
      [13, 20, 502],
    ],
    DOWN,
  ],
  [
    "a recovery after many failures",
    [
      [1, 9999, 502],
      [12, 20, 200],
    ],
    [],
  ],
  [
    "failing logins beside a busy mount",
    [
      [1, 5, 502],
      [1, 9999, 200, "kv/ data"],
    ],
    DOWN,
  ],
  [
    "one failing role",
    [
      [1, 5, 502, "db/ creds/a"],
      [1, 99, 200, "db/ creds/b"],
    ],
    ["fail db/"],
  ],
  ["failures on all mounts", [..."abcd"].map((mount) => [1, 5, 500, `${mount}/ data`]), ["fail node"]],
  [
    "an outage beside used-up quotas",
    [..."abcd"].map((mount) => [1, 5, mount === "a" ? 502 : 429, `${mount}/ data`]),
    ["fail node"],
  ],
  ["a few failures on each mount", [..."abcde"].map((mount) => [1, 1, 500, `${mount}/ data`]), ["fail node"]],
];

for (const [name, bursts, expected] of CASES)
  test(`health on ${name}`, () => assert.deepEqual(reported(bursts), expected));

test("the condition ends a minute after the last failure, or with the state that explains it", () => {
  assert.deepEqual(
    [{ atSecond: 60 }, { atSecond: 61 }, { sinceMs: 1000 }].map((when) => reported([[1, 5, 502]], when)),
    [DOWN, [], []],
  );
});

test("overload explains a 429, but no server error", () => {
  assert.deepEqual(
    [429, 502].map((status) => reported([[1, 5, status]], { overloadAgeMs: 0 })),
    [[], DOWN],
  );
});

test("the path of a request that a quota has rejected is not shown", () => {
  const tally = { mount: "db/", subject: "creds/any-text", requests: 5, failures: 5, status: 429, atMs: 1 };
  const groups = [{ ...tally, object: { paths: ["db/creds/any-text"] } }];
  const findings = ofFailingRequests({ groups, ofNode: undefined });
  assert.deepEqual(
    findings.map((one) => JSON.stringify(one).includes("any-text")),
    [false],
  );
});
