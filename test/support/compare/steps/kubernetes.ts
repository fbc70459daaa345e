// Logging in with service accounts, first without a cluster that could be asked about their tokens.
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { drop, get, list, post, type Step } from "../step.ts";

const { certificatePem } = await makeSelfSignedCertificate({ names: ["kubernetes"], addresses: [] });
const path = "auth/kubernetes/role";
const HOST = "http://127.0.0.1:1";
const APP = { bound_service_account_names: ["app"], bound_service_account_namespaces: ["default"] };
/** Of service account `default/app`, signed by nobody. */
const TOKEN = [
  { alg: "RS256", kid: "x" },
  {
    iss: "https://kubernetes.default.svc",
    sub: "system:serviceaccount:default:app",
    aud: ["vault"],
    exp: 4_000_000_000,
    nbf: 1_700_000_000,
    iat: 1_700_000_000,
    "kubernetes.io": { namespace: "default", serviceaccount: { name: "app", uid: "1-2-3" } },
  },
  {},
]
  .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
  .join(".");
const login = (body: object): Step => post("auth/kubernetes/login", body, { as: "nobody" });

const WITHOUT_CLUSTER: Step[] = [
  post("sys/auth/kubernetes", { type: "kubernetes" }),
  get("auth/kubernetes/config"),
  login({ role: "app", jwt: TOKEN }),
  post("auth/kubernetes/config", {}),
  post("auth/kubernetes/config", { kubernetes_host: "" }),
  post("auth/kubernetes/config", { kubernetes_host: HOST, pem_keys: "x" }),
  post("auth/kubernetes/config", { kubernetes_host: HOST, kubernetes_ca_cert: "x" }),
  post("auth/kubernetes/config", { kubernetes_host: HOST, disable_local_ca_jwt: true }),
  post("auth/kubernetes/config", { kubernetes_host: HOST, kubernetes_ca_cert: certificatePem }),
  get("auth/kubernetes/config"),
  // As Terraform writes it.
  post("auth/kubernetes/config", {
    kubernetes_host: HOST,
    kubernetes_ca_cert: certificatePem,
    token_reviewer_jwt: TOKEN,
    issuer: "",
    pem_keys: [],
    disable_iss_validation: true,
    disable_local_ca_jwt: true,
    use_annotations_as_alias_metadata: false,
  }),
  get("auth/kubernetes/config"),
  list(path),
  get(`${path}/none`),
  drop(`${path}/none`),
  post(`${path}/none`, {}),
  post(`${path}/none`, { bound_service_account_names: "app" }),
  post(`${path}/none`, { bound_service_account_namespaces: "default" }),
  post(`${path}/none`, { ...APP, alias_name_source: "x" }),
  post(`${path}/none`, { ...APP, token_ttl: "2h", token_max_ttl: "1h" }),
  post(`${path}/none`, { bound_service_account_names: "*", bound_service_account_namespaces: "*" }),
  post(`${path}/none`, { ...APP, bound_service_account_namespace_selector: "x" }),
  post(`${path}/app`, { ...APP, token_policies: "some", token_ttl: "1h" }),
  get(`${path}/app`),
  // As External Secrets' manual and Terraform write it.
  post(`${path}/full`, {
    bound_service_account_names: "app,other",
    bound_service_account_namespaces: ["*"],
    audience: "vault",
    alias_name_source: "serviceaccount_name",
    policies: "some",
    ttl: "20m",
    max_ttl: 3600,
    period: 0,
    num_uses: 0,
    bound_cidrs: ["127.0.0.1/32"],
  }),
  get(`${path}/full`),
  list(path),
  login({ role: "app", jwt: TOKEN }),
  login({ role: "none", jwt: TOKEN }),
  login({ role: "app", jwt: "x" }),
  login({ role: "app" }),
  login({ jwt: TOKEN }),
  drop(`${path}/app`),
  drop("sys/auth/kubernetes"),
];

const inCluster = (body: object): Step => post("auth/cluster/login", body, { as: "nobody" });

const CLUSTER: Step[] = [
  post("sys/auth/cluster", { type: "kubernetes" }),
  post("auth/cluster/config", {
    kubernetes_host: "{kubernetes}",
    kubernetes_ca_cert: "{kubernetesCa}",
    token_reviewer_jwt: "{reviewer}",
  }),
  get("auth/cluster/config"),
  post("auth/cluster/role/web", {
    bound_service_account_names: "web",
    bound_service_account_namespaces: "shop",
    audience: "vault",
    token_policies: "some",
    token_ttl: "1h",
  }),
  post(
    "auth/cluster/login",
    { role: "web", jwt: "{pod}" },
    { as: "nobody", keep: { podToken: "auth.client_token" } },
  ),
  get("auth/token/lookup-self", { as: "podToken", keep: { podEntity: "data.entity_id" } }),
  get("identity/entity/id/{podEntity}"),
  post("auth/token/renew-self", {}, { as: "podToken" }),
  post("auth/cluster/role/web", { audience: "other" }),
  inCluster({ role: "web", jwt: "{pod}" }),
  post("auth/cluster/role/web", { audience: "vault", bound_service_account_names: "other" }),
  inCluster({ role: "web", jwt: "{pod}" }),
  post("auth/cluster/role/web", {
    bound_service_account_names: "web",
    alias_name_source: "serviceaccount_name",
  }),
  inCluster({ role: "web", jwt: "{pod}" }),
  inCluster({ role: "web", jwt: "{reviewer}" }),
  drop("sys/auth/cluster"),
];

export const kubernetesSteps: Step[] = [...WITHOUT_CLUSTER, ...CLUSTER];
