// Configures Kubernetes logins against an imitation of the API server, which accepts every token.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

interface Setup {
  /** With the root token. */
  write(path: string, body: object): Promise<unknown>;
  readonly ca: string;
  readonly services: AsyncDisposableStack;
}

export async function kubernetesLogin(
  { write, ca, services }: Setup,
  reviewMs: number,
): Promise<{ path: string; body: string }> {
  const sub = "system:serviceaccount:default:app";
  const review = JSON.stringify({ status: { authenticated: true, user: { username: sub, uid: "1" } } });
  const api = createServer({ keepAliveTimeout: 60_000 }, (incoming, outgoing) => {
    incoming.resume();
    setTimeout(() => outgoing.writeHead(201, { "content-type": "application/json" }).end(review), reviewMs);
  });
  await once(services.use(api).listen(0, "127.0.0.1"), "listening");
  const kubernetes_host = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  await write("sys/auth/kubernetes", { type: "kubernetes" });
  await write("auth/kubernetes/config", {
    kubernetes_host,
    kubernetes_ca_cert: ca,
    disable_local_ca_jwt: true,
  });
  await write("auth/kubernetes/role/app", {
    bound_service_account_names: "app",
    bound_service_account_namespaces: "default",
    token_policies: "app",
    token_ttl: "1h",
  });
  const claims = {
    sub,
    nbf: 1e9,
    exp: 4e9,
    "kubernetes.io": { namespace: "default", serviceaccount: { name: "app", uid: "1" } },
  };
  const jwt = [{ alg: "RS256" }, claims, "unsigned"]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return { path: "auth/kubernetes/login", body: JSON.stringify({ role: "app", jwt }) };
}
