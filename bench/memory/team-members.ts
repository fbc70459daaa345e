// Users whose sets of policies all differ, so that each needs its own compiled ACL.
import { randomInt } from "node:crypto";
import { exportSPKI, generateKeyPair, SignJWT } from "jose";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { repeat } from "../load/single-requests.ts";

const TEAMS = 200;
const TEAMS_PER_USER = 50;

function policyOf(team: string): string {
  return [
    ...["data", "metadata", "delete", "undelete", "destroy"].map((kind) => `v2/${kind}/teams/${team}/*`),
    ...["database/creds", "auth/approle/role"].map((prefix) => `${prefix}/${team}-*`),
    ...["pki/issue", "transit/encrypt", "transit/decrypt"].map((prefix) => `${prefix}/${team}`),
  ]
    .map((path) => `path "${path}" { capabilities = ["read", "update"] }`)
    .join("\n");
}

/** @returns their tokens */
export async function logInTeamMembers(root: HttpClient, users: number): Promise<string[]> {
  const write = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
  const { publicKey, privateKey } = await generateKeyPair("ES256");
  await write("sys/auth/sso", { type: "jwt" });
  await write("auth/sso/config", { jwt_validation_pubkeys: [await exportSPKI(publicKey)] });
  await write("auth/sso/role/staff", {
    role_type: "jwt",
    user_claim: "sub",
    groups_claim: "groups",
    bound_audiences: "vault",
    token_policies: "app",
  });
  const mount_accessor = (await root.get("/v1/sys/auth")).data["sso/"].accessor;
  await repeat(
    8,
    (at) => at < TEAMS,
    async (at) => {
      const name = `team-${at}`;
      await write(`sys/policies/acl/${name}`, { policy: policyOf(name) });
      const { id } = (await write("identity/group", { name, type: "external", policies: [name] })).data;
      await write("identity/group-alias", { name, mount_accessor, canonical_id: id });
    },
  );
  const tokens: string[] = [];
  await repeat(
    16,
    (at) => at < users,
    async (at) => {
      const groups = new Set<string>();
      while (groups.size < TEAMS_PER_USER) groups.add(`team-${randomInt(TEAMS)}`);
      const jwt = await new SignJWT({ sub: `user-${at}`, aud: "vault", groups: [...groups] })
        .setIssuedAt()
        .setExpirationTime("1d")
        .setProtectedHeader({ alg: "ES256" })
        .sign(privateKey);
      tokens.push((await write("auth/sso/login", { role: "staff", jwt })).json.auth.client_token);
    },
  );
  return tokens;
}
