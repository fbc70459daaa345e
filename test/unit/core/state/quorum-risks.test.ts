import assert from "node:assert/strict";
import { test } from "node:test";
import { quorumRisks } from "#core/state/quorum-risks.ts";

/** One letter per member: its zone, in uppercase for a non-voter; "?" is unknown. */
const riskyZones = (zones: string) =>
  quorumRisks(
    new Map(
      [...zones].map((zone, at) => [
        `node${at}`,
        { zone: zone === "?" ? undefined : zone.toLowerCase(), isVoter: zone === zone.toLowerCase() },
      ]),
    ),
  ).map(({ name }) => name);

for (const [zones, expected] of Object.entries({
  abc: [],
  aab: ["a"],
  aaa: ["a"],
  "???": [],
  "aa?": ["a"],
  "a??": [],
  a: [],
  ab: [],
  aabb: ["a", "b"],
  aabbc: [],
  aaabc: ["a"],
  abcAA: [],
}))
  test(`the quorum of ${zones} depends on [${expected}]`, () =>
    assert.deepEqual(riskyZones(zones), expected));

test("a host is reported with its voters", () => {
  const members = new Map(["one", "one", "two"].map((host, at) => [`node${at}`, { host, isVoter: true }]));
  assert.deepEqual(quorumRisks(members), [{ kind: "host", name: "one", voters: ["node0", "node1"] }]);
});
