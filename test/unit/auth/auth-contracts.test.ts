// Auth methods pass the contract tests of all engines.
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { runEngineContract } from "../../conformance/engine-contract.ts";

runEngineContract({
  name: "userpass",
  engine: userpassEngine,
  mount: { path: "auth/userpass/", type: "userpass" },
  samples: { username: "bob", password: "pw", token_policies: ["a"], token_ttl: "1h" },
  async prepare(core) {
    await core.post("auth/userpass/users/bob", { password: "pw" });
  },
});

runEngineContract({
  name: "approle",
  engine: approleEngine,
  mount: { path: "auth/approle/", type: "approle" },
  samples: {
    role_name: "web",
    role_id: "web-id",
    secret_id: "first",
    token_policies: ["a"],
    token_ttl: "1h",
    bind_secret_id: true,
    secret_id_num_uses: 9,
  },
  async prepare(core) {
    const role = "auth/approle/role/web";
    await core.post(role, { role_id: "web-id" });
    await core.post(`${role}/custom-secret-id`, { secret_id: "first" });
  },
});

const authority = await TestAuthority.root();
runEngineContract({
  name: "cert",
  engine: certEngine,
  mount: { path: "auth/cert/", type: "cert" },
  samples: {
    name: "web",
    certificate: authority.own.pem,
    crl: await authority.revoke("01"),
    token_ttl: "1h",
  },
  async prepare(core) {
    await core.post("auth/cert/certs/web", { certificate: authority.own.pem });
    await core.post("auth/cert/crls/web", { crl: await authority.revoke("02") });
  },
});
