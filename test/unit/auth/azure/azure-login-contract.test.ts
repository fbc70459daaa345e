// The azure login passes the contract tests of all auth methods.
import { azureLoginEngine } from "#auth/azure/azure-login-engine.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const config = { tenant_id: "tenant", resource: "https://vault.example.org" };
const role = { bound_service_principal_ids: "one", token_policies: "readers" };

runEngineContract({
  name: "azure login",
  engine: azureLoginEngine,
  mount: { path: "auth/azure/", type: "azure" },
  samples: { ...config, ...role, name: "main", role: "main" },
  async prepare(core) {
    await core.post("auth/azure/config", config);
    await core.post("auth/azure/role/main", role);
  },
});
