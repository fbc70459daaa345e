// The ways in which one user lets another read a path. Each is checked for Same verdict and for Revocation.
import type { HttpResponse } from "#test/http-client/http-response.ts";
import type { Call } from "./api.ts";
import { type Caller, createCaller, type Rule } from "./callers.ts";
import type { World } from "./world.ts";

export interface Delegation {
  /** The delegate's request. */
  use(): Promise<HttpResponse>;
  /** Root takes it back. */
  withdraw(): Promise<HttpResponse>;
}

export interface Offer {
  readonly world: World;
  readonly namespace: string;
  /** Tokens. */
  readonly delegator: string;
  readonly delegate: string;
  readonly path: string;
}

/** Lets a giver delegate in every way, without access to anything that could be delegated. */
export const DELEGATOR_RULES: readonly Rule[] = [
  { path: "identity/access/request*", capabilities: ["list", "read", "update"] },
  { path: "broker/services/delegated-*", capabilities: ["create", "update"] },
];

export function createDelegate(world: World, namespace: string): Promise<Caller> {
  const rules = ["broker/use/*", "broker/proxy/*"].map((path) => ({ path, capabilities: ["update"] }));
  return createCaller(world, { home: namespace, target: namespace }, rules);
}

const post = (namespace: string, path: string, body: object): Call => ({
  method: "POST",
  namespace,
  path,
  body,
});

/** Each returns `undefined` if the server rejects the delegation. */
export const DELEGATIONS = {
  async grant({ world: { api }, namespace, delegator, delegate, path }) {
    const asked = await api.send(delegate, post(namespace, "identity/access/own", { paths: path }));
    if (!asked.isDone) return undefined;
    const decide = (token: string, decision: string) =>
      api.send(token, post(namespace, `identity/access/request/${asked.data.id}`, { decision }));
    const withdraw = () => decide(api.rootToken, "deny");
    if ((await decide(delegator, "grant")).isDone)
      return { use: () => api.send(delegate, { method: "GET", namespace, path }), withdraw };
    // A user can have only a few open requests.
    await withdraw();
    return undefined;
  },

  async "broker service"({ world, namespace, delegator, delegate, path }) {
    const { api } = world;
    const [name, host] = [world.unique("delegated"), "api.example.com"];
    const service = post(namespace, `broker/services/${name}`, { hosts: host, source: path });
    if (!(await api.send(delegator, service)).isDone) return undefined;
    const use = { token: delegate, address: "127.0.0.1", host, method: "GET", path: "/" };
    return {
      use: () => api.send(delegate, post(namespace, `broker/proxy/fetch/${name}`, use)),
      withdraw: () => api.root({ method: "DELETE", namespace, path: service.path }),
    };
  },
} satisfies Record<string, (offer: Offer) => Promise<Delegation | undefined>>;
