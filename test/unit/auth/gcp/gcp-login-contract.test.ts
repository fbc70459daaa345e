// The gcp login passes the contract tests of all auth methods.
import { gcpLoginEngine } from "#auth/gcp/gcp-login-engine.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const role = { type: "iam", bound_service_accounts: "robot@web.iam.gserviceaccount.com" };

runEngineContract({
  name: "gcp login",
  engine: gcpLoginEngine,
  mount: { path: "auth/gcp/", type: "gcp" },
  samples: { ...role, iam_alias: "role_id", name: "main", role: "main", add: "other" },
  async prepare(core) {
    await core.post("auth/gcp/config", { iam_alias: "role_id" });
    await core.post("auth/gcp/role/main", role);
  },
});
