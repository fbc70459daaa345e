// Users whose sets of policies all differ.
import { randomInt } from "node:crypto";
import { exportSPKI, generateKeyPair, SignJWT } from "jose";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { repeat } from "../load/single-requests.ts";

export const TEAMS = 200;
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

type LoginBodyOf = (user: string, teams: readonly number[]) => Promise<object>;

/** Mounts `auth/sso`, and creates a group and a policy for each team. */
export async function prepareTeams(root: HttpClient): Promise<LoginBodyOf> {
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
  return async (sub, teams) => {
    const jwt = await new SignJWT({ sub, aud: "vault", groups: teams.map((at) => `team-${at}`) })
      .setIssuedAt()
      .setExpirationTime("1d")
      .setProtectedHeader({ alg: "ES256" })
      .sign(privateKey);
    return { role: "staff", jwt };
  };
}

/** @returns their tokens */
export async function logInTeamMembers(root: HttpClient, users: number): Promise<string[]> {
  const loginBodyOf = await prepareTeams(root);
  const tokens: string[] = [];
  await repeat(
    16,
    (at) => at < users,
    async (at) => {
      const teams = new Set<number>();
      while (teams.size < TEAMS_PER_USER) teams.add(randomInt(TEAMS));
      const login = await root.put("/v1/auth/sso/login", await loginBodyOf(`user-${at}`, [...teams]));
      tokens.push(login.expect(200).json.auth.client_token);
    },
  );
  return tokens;
}
