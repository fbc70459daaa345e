// The auth methods with which pods log in. Pods of one deployment share an account.
import { exportSPKI, generateKeyPair, SignJWT } from "jose";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { ControlPlane } from "#test/kubernetes/control-plane.ts";

export const LOGIN_METHODS = ["jwt", "approle", "kubernetes"] as const;
export type LoginMethod = (typeof LOGIN_METHODS)[number];

/** Configures the mounted method. @returns the body of each account's login */
export type ConfigureLogins = (root: HttpClient) => Promise<object[]>;

const ACCOUNTS = 200;
/** Each takes two runs of kubectl. */
const KUBERNETES_ACCOUNTS = 20;
const ROLE = { token_policies: "app", token_ttl: "1h" };

/** @param owner gets the API server of the `kubernetes` method */
export async function loginsOf(method: LoginMethod, owner: AsyncDisposableStack): Promise<ConfigureLogins> {
  if (method === "kubernetes") return await kubernetesLogins(owner.use(await ControlPlane.start()));
  return method === "jwt" ? configureJwt : configureApprole;
}

async function configureJwt(root: HttpClient): Promise<object[]> {
  const { publicKey, privateKey } = await generateKeyPair("RS256");
  const role = { ...ROLE, role_type: "jwt", user_claim: "sub", bound_audiences: "vault" };
  const config = { jwt_validation_pubkeys: [await exportSPKI(publicKey)] };
  (await root.put("/v1/auth/jwt/config", config)).expect(200, 204);
  (await root.put("/v1/auth/jwt/role/app", role)).expect(200, 204);
  return await Array.fromAsync({ length: ACCOUNTS }, async (_, number) => {
    const claims = new SignJWT({ sub: `account-${number}`, aud: "vault" })
      .setIssuedAt()
      .setExpirationTime("1d");
    return { role: "app", jwt: await claims.setProtectedHeader({ alg: "RS256" }).sign(privateKey) };
  });
}

async function configureApprole(root: HttpClient): Promise<object[]> {
  const role = "/v1/auth/approle/role/app";
  (await root.put(role, ROLE)).expect(200, 204);
  const { role_id } = (await root.get(`${role}/role-id`)).expect(200).data;
  return await Array.fromAsync({ length: ACCOUNTS }, async () => {
    const { secret_id } = (await root.put(`${role}/secret-id`, {})).expect(200).data;
    return { role_id, secret_id };
  });
}

async function kubernetesLogins(plane: ControlPlane): Promise<ConfigureLogins> {
  async function newAccount(name: string): Promise<string> {
    await plane.kubectl(`create serviceaccount ${name}`);
    return (await plane.kubectl(`create token ${name} --duration=24h`)).trim();
  }
  const config = {
    kubernetes_host: plane.url,
    kubernetes_ca_cert: plane.ca,
    token_reviewer_jwt: await newAccount("reviewer"),
  };
  await plane.kubectl(
    "create clusterrolebinding reviewer --clusterrole=system:auth-delegator --serviceaccount=default:reviewer",
  );
  const jwts = await Array.fromAsync({ length: KUBERNETES_ACCOUNTS }, (_, number) =>
    newAccount(`app-${number}`),
  );
  const role = { ...ROLE, bound_service_account_names: "app-*", bound_service_account_namespaces: "default" };
  return async (root) => {
    (await root.put("/v1/auth/kubernetes/config", config)).expect(200, 204);
    (await root.put("/v1/auth/kubernetes/role/app", role)).expect(200, 204);
    return jwts.map((jwt) => ({ role: "app", jwt }));
  };
}
