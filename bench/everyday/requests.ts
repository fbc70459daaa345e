// The requests of an ordinary day, and the mounts that they need.
import { APP_POLICY } from "../kv/prepare-kv.ts";
import { kubernetesLogin } from "../load/kubernetes-login.ts";
import { SIGNING_REQUEST } from "../load/public-keys.ts";
import type { SingleRequest } from "../load/single-requests.ts";
import { prepareTeams, TEAMS } from "../memory/team-members.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";

export type Kind = "read" | "write" | "login" | "renewal" | "certificate" | "groups";
export type Requests = Record<Kind, (at: number) => SingleRequest>;

const APPLICATIONS = 31;

/** @param services gets the imitation of the Kubernetes API */
export async function prepareRequests(
  cluster: VaultCluster,
  services: AsyncDisposableStack,
): Promise<Requests> {
  using root = cluster.root;
  const write = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
  await write("sys/mounts/pki", { type: "pki", config: { max_lease_ttl: "87600h" } });
  await write("pki/root/generate/internal", { common_name: "Root", key_type: "ec", ttl: "87600h" });
  await write("pki/roles/app", {
    key_type: "ec",
    allowed_domains: "www.example.org",
    allow_bare_domains: true,
  });
  await write("sys/policies/acl/app", { policy: `${APP_POLICY}path "pki/*" { capabilities = ["update"] }` });
  const login = await kubernetesLogin({ write, services, ca: String(cluster.target.ca) }, 0);
  const secret = { data: { username: "app", password: "x".repeat(32) } };
  const tokens = await Array.fromAsync({ length: APPLICATIONS }, async (_, at): Promise<string> => {
    await write(`v2/data/app/${at}`, secret);
    return (await write(login.path, JSON.parse(login.body))).json.auth.client_token;
  });
  const loginBodyOf = await prepareTeams(root);
  const member = JSON.stringify(await loginBodyOf("manager", [...Array(TEAMS).keys()]));
  const signing = { path: "pki/sign/app", body: JSON.stringify({ csr: SIGNING_REQUEST }) };
  const ofApplication = (at: number): SingleRequest => ({
    path: `v2/data/app/${at % APPLICATIONS}`,
    token: tokens[at % APPLICATIONS],
  });
  return {
    read: ofApplication,
    write: (at) => ({ ...ofApplication(at), body: JSON.stringify(secret) }),
    login: () => login,
    renewal: (at) => ({ ...ofApplication(at), path: "auth/token/renew-self", body: "{}" }),
    certificate: (at) => ({ ...ofApplication(at), ...signing }),
    groups: () => ({ path: "auth/sso/login", body: member }),
  };
}
