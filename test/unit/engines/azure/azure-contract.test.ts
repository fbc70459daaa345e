// azure passes the contract tests of all engines. Answers of two cores are compared, so its role gives nothing, whose secrets are
// random.
import { after } from "node:test";
import { azureEngine } from "#engines/azure/azure-engine.ts";
import { FakeDirectory, READER } from "#test/azure/fake-directory.ts";
import { APPLICATION, FakeTenant, ORIGINS, TENANT } from "#test/azure/fake-tenant.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const tenant = await FakeTenant.start();
after(() => tenant[Symbol.asyncDispose]());
new FakeDirectory(tenant).applications.set("own", {
  id: "own",
  appId: "own-app",
  displayName: "own",
  passwordCredentials: [],
});

const config = { tenant_id: TENANT, subscription_id: "sub", ...APPLICATION };
const role = { azure_roles: JSON.stringify([{ role_id: READER, scope: "/subscriptions/sub" }]) };

runEngineContract({
  name: "azure",
  engine: azureEngine,
  mount: { path: "azure/", type: "azure" },
  egress: () => standIn(ORIGINS, tenant.address),
  samples: { ...config, ...role, name: "main", role: "main" },
  variants: [
    { azure_groups: JSON.stringify([{ group_name: "web" }]) },
    { application_object_id: "own", azure_roles: undefined },
  ],
  async prepare(core) {
    await core.post("azure/config", config);
    await core.post("azure/roles/main", role);
  },
});
