// Other systems that the nodes call: the API server of Kubernetes, and a storage backend that they share.
import { basename } from "node:path";
import { text } from "node:stream/consumers";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { SimulatedStore } from "#test/shared-store/simulated-store.ts";
import { Machine } from "./platform/machine.ts";
import { httpModuleOf } from "./platform/net-modules.ts";
import type { Network } from "./platform/network.ts";
import { Process } from "./platform/process.ts";
import type { Thread } from "./platform/thread.ts";
import type { World } from "./platform/world.ts";

const ADDRESS = "10.0.3.1";
export const KUBERNETES_HOST = `http://${ADDRESS}:8080`;
export const POD_NAMESPACE = "apps";

export class KubernetesApi {
  /** The UID of each service account that exists, by its name. */
  readonly accounts = new Map<string, string>();
  /** Token reviews fail for the accounts with these names. */
  readonly failing = new Set<string>();
  readonly #tokens = new Map<string, { name: string; uid: string }>();

  constructor(network: Network) {
    const thread = new Process(new Machine(network, "kubernetes", ADDRESS)).main;
    thread.onEnd = (error) => network.world.fail(error);
    const server = httpModuleOf(thread).createServer({});
    server.on("request", async (request, response) => {
      const [status, body] = this.#answer(request.url ?? "", await text(request).catch(() => ""));
      response.writeHead(status, { Connection: "close" }).end(JSON.stringify(body));
    });
    server.listen(8080, () => {});
  }

  /** Replaces an account of the same name. @returns its token */
  createAccount(name: string): string {
    const serviceaccount = { name, uid: `uid-${this.#tokens.size}` };
    const parts = [
      { alg: "RS256" },
      { "kubernetes.io": { namespace: POD_NAMESPACE, serviceaccount } },
      "signature",
    ];
    const token = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    this.#tokens.set(token, serviceaccount);
    this.accounts.set(name, serviceaccount.uid);
    return token;
  }

  #answer(path: string, body: string): [number, object] {
    if (body === "") {
      const uid = this.accounts.get(basename(path));
      return uid ? [200, { metadata: { uid } }] : [404, { kind: "Status", reason: "NotFound" }];
    }
    const { name = "", uid } = this.#tokens.get(JSON.parse(body).spec.token) ?? {};
    if (this.failing.has(name)) return [500, { message: "etcd is unavailable" }];
    const user = { uid, username: `system:serviceaccount:${POD_NAMESPACE}:${name}` };
    const exists = uid !== undefined && this.accounts.get(name) === uid;
    return [201, { status: exists ? { authenticated: true, user } : { authenticated: false } }];
  }
}

export class SharedBackend {
  readonly records = new Map<string, Uint8Array>();
  readonly #world: World;
  readonly #links = new Map<Machine, SimulatedStore>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Its faults affect only this machine. */
  linkOf(machine: Machine): SimulatedStore {
    const world = this.#world;
    return this.#links.getOrInsertComputed(machine, () => {
      const later = (ms: number, run: () => void): void => void world.time.after(ms, run);
      const link = new SimulatedStore({ records: this.records, random: world.random(machine.name), later });
      link.isTransactional = world.random("backend").chance(0.5);
      return link;
    });
  }

  /** A request that was sent is executed even if its thread ends. */
  connect(thread: Thread): SharedStore {
    const { machine } = thread.process;
    const link = this.linkOf(machine);
    const call =
      <Args extends unknown[], T>(operation: (...args: Args) => Promise<T>) =>
      (...args: Args): Promise<T> =>
        new Promise((resolve) => {
          if (!thread.isAlive) return;
          for (const part of args) if (part instanceof Uint8Array) machine.files.onWrite("backend", part);
          const result = operation.apply(link, args);
          const respond = (): void => void thread.after(0, () => resolve(result));
          result.then(respond, respond);
        });
    return {
      ...{ faultOf: link.faultOf, maxValueBytes: 4096, close: link.close },
      ...{ get: call(link.get), list: call(link.list), remove: call(link.remove) },
      ...{ create: call(link.create), replace: call(link.replace), put: call(link.put) },
    };
  }
}
