import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_LOCKOUT } from "#core/lockout/lockout-rule.ts";
import { lostLimits, type OldLimits } from "#vault-import/checks/server-limits.ts";

const OWN = {
  systemLimits: { defaultTtlSeconds: 3600, maxTtlSeconds: 7200 },
  lockouts: { userpass: DEFAULT_LOCKOUT, ldap: { ...DEFAULT_LOCKOUT, disabled: true } },
};
const STRICT = { lockout_threshold: "2" };

for (const [title, count, old] of [
  ["no configuration", 0, undefined],
  ["a lower max_lease_ttl", 1, { ttls: { max_lease_ttl: "1h" } }],
  ["a lower default_lease_ttl", 1, { ttls: { default_lease_ttl: "600" } }],
  ["an equal or default TTL", 0, { ttls: { max_lease_ttl: "2h", default_lease_ttl: "0" } }],
  ["an unparsable TTL", 1, { ttls: { max_lease_ttl: "soon" } }],
  ["a lower threshold for all methods", 2, { lockouts: { all: STRICT } }],
  ["a longer lockout", 1, { lockouts: { userpass: { lockout_duration: "1h" } } }],
  ["a later counter reset", 1, { lockouts: { userpass: { lockout_counter_reset: "1h" } } }],
  ["a higher threshold", 0, { lockouts: { userpass: { lockout_threshold: "9" } } }],
  ["a lockout that is disabled here", 1, { lockouts: { ldap: { lockout_threshold: "9" } } }],
  ["a lockout that is disabled there", 0, { lockouts: { ldap: { ...STRICT, disable_lockout: "true" } } }],
] satisfies [string, number, OldLimits | undefined][])
  test(`${title} ${count > 0 ? "stops" : "does not stop"} the import`, () => {
    assert.equal(lostLimits(old, OWN, { only: [] }).length, count);
  });

test("with -only, lockouts matter only if an auth method is imported", () => {
  const lost = (path: string) => lostLimits({ lockouts: { userpass: STRICT } }, OWN, { only: [path] });
  assert.deepEqual(lost("secret/"), []);
  assert.match(lost("auth/userpass/").join(), /user_lockout lockout_threshold = 2 for userpass is stricter/);
});
