import { exportSPKI, generateKeyPair, SignJWT } from "jose";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const { publicKey, privateKey } = await generateKeyPair("ES256");
const config = { jwt_validation_pubkeys: await exportSPKI(publicKey) };
const role = { role_type: "jwt", user_claim: "sub", bound_subject: "job-1" };
const token = new SignJWT({ sub: "job-1" }).setProtectedHeader({ alg: "ES256" }).setIssuedAt(0);

runEngineContract({
  name: "jwt",
  engine: jwtEngine,
  mount: { path: "auth/jwt/", type: "jwt" },
  samples: {
    ...config,
    ...role,
    name: "ci",
    role: "ci",
    jwt: await token.setExpirationTime(4e9).sign(privateKey),
  },
  forms: {
    "cel/role/:name": { body: { cel_program: { expression: "false" } } },
  },
  async prepare(core) {
    await core.post("auth/jwt/config", config);
    await core.post("auth/jwt/role/ci", role);
  },
});
