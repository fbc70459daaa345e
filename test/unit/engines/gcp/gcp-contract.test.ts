// gcp passes the contract tests of all engines. The samples name nothing that gives keys, which are random.
import { after } from "node:test";
import { gcpEngine } from "#engines/gcp/gcp-engine.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import { START_MS } from "#test/core-harness/test-clock.ts";
import { COFFER, FakeIam, ORIGINS, ROBOT } from "#test/gcp/fake-iam.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const iam = await FakeIam.start();
after(() => iam[Symbol.asyncDispose]());
// Answers of two cores are compared, and their clocks stand still.
iam.nowMs = () => START_MS;

const config = { credentials: iam.newKey(COFFER).file };
const account = {
  service_account_email: ROBOT,
  token_scopes: "https://www.googleapis.com/auth/cloud-platform",
};

const BINDINGS = 'resource "projects/shop" { roles = ["roles/viewer"] }';

runEngineContract({
  name: "gcp",
  engine: gcpEngine,
  mount: { path: "gcp/", type: "gcp" },
  egress: () => standIn(ORIGINS, iam.address),
  samples: { ...config, ...account, name: "main", secret_type: "access_token" },
  forms: {
    config: { body: config },
    "roleset/:name": {
      body: { project: "shop", secret_type: "service_account_key", bindings: BINDINGS },
    },
  },
  async prepare(core) {
    await core.post("gcp/config", config);
    await core.post("gcp/impersonated-account/main", account);
  },
});
