// alicloud passes the contract tests of all engines. Answers of two cores are compared, so the role gives no users, whose names are
// random.
import { alicloudEngine } from "#engines/alicloud/alicloud-engine.ts";
import { aliCloudEverywhere } from "#test/alicloud/alicloud-in-process.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const config = { access_key: "LTAIEXAMPLE", secret_key: "root-secret" };
const role = { remote_policies: ["name:AliyunOSSReadOnlyAccess,type:System"] };
const robot = { username: "robot", rotation_period: "1h" };

runEngineContract({
  name: "alicloud",
  engine: alicloudEngine,
  mount: { path: "alicloud/", type: "alicloud" },
  egress: aliCloudEverywhere,
  samples: { ...config, ...role, ...robot, name: "main" },
  forms: { "role/:name": { body: { ...role, inline_policies: [{ Version: "1", Statement: [] }] } } },
  async prepare(core) {
    await core.post("alicloud/config", config);
    await core.post("alicloud/role/main", role);
    await core.post("alicloud/static-roles/main", robot);
  },
});
