import assert from "node:assert/strict";
import { test } from "node:test";
import { withRemoteGroups } from "#auth/jwt/browser/provider-claims.ts";
import type { JwtConfig } from "#auth/jwt/jwt-config.ts";
import { Provider } from "#auth/jwt/provider.ts";
import type { EgressRequest } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { recordingLogger } from "#test/recording-logger.ts";

const ENTRA = "https://login.microsoftonline.com/tenant/v2.0";
const CONFIG = { providerName: "azure", discoveryUrl: ENTRA, discoveryCaPem: "" } as JwtConfig;
const CLAIMS = {
  sub: "ann",
  _claim_names: { groups: "src1" },
  _claim_sources: { src1: { endpoint: "https://graph.windows.net/tenant/users/ann/getMemberObjects" } },
};

function graph(status: number, response: object) {
  const asked: EgressRequest[] = [];
  const request = async (one: EgressRequest) => {
    asked.push(one);
    return { status, text: JSON.stringify(response), contentType: "application/json" };
  };
  const logger = recordingLogger();
  return { asked, logger, provider: new Provider({ ...connectOnlyTo([]), request }, logger) };
}
const asking = { config: CONFIG, groupsClaim: "groups", accessToken: "access" };

test("groups that are too many for the token are asked for where it says", async () => {
  const { asked, provider } = graph(200, { value: ["ops", "dev"] });
  assert.deepEqual((await withRemoteGroups({ provider }, CLAIMS, asking)).groups, ["ops", "dev"]);
  const [request] = asked;
  assert.equal(request?.url, "https://graph.microsoft.com/v1.0/tenant/users/ann/getMemberObjects");
  assert.deepEqual([request?.namedBy, request?.headers?.authorization], [ENTRA, "Bearer access"]);
});

test("nobody is asked where the token has the groups, or the mount does not say azure", async () => {
  const { asked, provider } = graph(200, { value: [] });
  const full = { ...CLAIMS, groups: ["ops"] };
  assert.equal(await withRemoteGroups({ provider }, full, asking), full);
  const { providerName: _, ...other } = CONFIG;
  assert.equal(await withRemoteGroups({ provider }, CLAIMS, { ...asking, config: other }), CLAIMS);
  assert.equal(asked.length, 0);
});

test("a refusal ends the login, and the log says why", async () => {
  const { logger, provider } = graph(403, { error: "no scope" });
  await assert.rejects(withRemoteGroups({ provider }, CLAIMS, asking), /see the server's log for the reason/);
  assert.match(String(logger.lines[0]?.fields.reason), /graph\.microsoft\.com returned 403/);
});
