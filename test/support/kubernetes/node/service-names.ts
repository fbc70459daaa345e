// The DNS of a cluster: names of Services and of their pods, as the API knew them at most a second ago. IPv4 alone.
import { createSocket, type Socket } from "node:dgram";
import { Agent } from "node:https";
import {
  callKubernetes,
  type KubernetesEndpoint,
  KubernetesError,
} from "#integrations/kubernetes/call-kubernetes.ts";

const NAME = /^(?:([^.]+)\.)?([^.]+)\.([^.]+)\.svc\.cluster\.local$/;
const OTHER_NAME = /^[a-z0-9.-]+\.com$/;
/** The Services in this namespace also stand for names outside of the cluster. */
export const OUTSIDE = "outside";
export const outsideService = (host: string): string => host.replaceAll(".", "-");
const [OK, FAILED, NO_SUCH_NAME] = [0, 2, 3];
const ADDRESS_TYPE = 1;
/** Also how long clients may keep a response. Hundreds of pods that start ask for the same name. */
const KEPT_MS = 1000;

interface Service {
  readonly spec: { readonly clusterIP: string };
}

interface Slices {
  readonly items: readonly {
    readonly endpoints?: readonly {
      readonly addresses: readonly string[];
      readonly hostname?: string;
      readonly conditions: { readonly ready?: boolean };
    }[];
  }[];
}

export class ServiceNames implements Disposable {
  readonly #endpoint: KubernetesEndpoint;
  readonly #socket: Socket;
  readonly #known = new Map<
    string,
    { readonly addresses: Promise<readonly string[] | undefined>; readonly atMs: number }
  >();

  /** @param address on which it listens, port 53 */
  constructor(endpoint: KubernetesEndpoint, address: string) {
    this.#endpoint = { ...endpoint, connections: new Agent({ keepAlive: true }) };
    this.#socket = createSocket("udp4");
    this.#socket.on("message", async (query, { port, address: client }) => {
      const response = await this.#respond(query);
      if (response) this.#socket.send(response, port, client);
    });
    this.#socket.bind(53, address);
  }

  [Symbol.dispose](): void {
    this.#socket.close();
    this.#endpoint.connections?.destroy();
  }

  /** To the one question that a query has; undefined: it is none. */
  async #respond(query: Buffer): Promise<Buffer | undefined> {
    const labels: string[] = [];
    let at = 12;
    for (let size = query[at]; size; size = query[at]) {
      labels.push(query.toString("latin1", at + 1, at + 1 + size));
      at += size + 1;
    }
    if (query.length < at + 5) return undefined;
    const type = query.readUInt16BE(at + 1);
    let code = OK;
    let addresses: readonly string[] = [];
    try {
      const found = await this.#keptAddressesOf(labels.join(".").toLowerCase());
      if (found === undefined) code = NO_SUCH_NAME;
      else if (type === ADDRESS_TYPE) addresses = found;
    } catch (error) {
      console.error(`${labels.join(".")}: ${error instanceof Error ? error.message : error}`);
      code = FAILED;
    }
    // A response with authority, and for each address a pointer to the question's name, type A, class IN, for a second.
    const flags = [0x84 | ((query[2] ?? 0) & 1), 0x80 | code];
    const header = [...query.subarray(0, 2), ...flags, 0, 1, 0, addresses.length, 0, 0, 0, 0];
    const records = addresses.flatMap((one) => [
      ...[0xc0, 12, 0, ADDRESS_TYPE, 0, 1, 0, 0, 0, 1, 0, 4],
      ...one.split(".").map(Number),
    ]);
    return Buffer.concat([Buffer.from(header), query.subarray(12, at + 5), Buffer.from(records)]);
  }

  #keptAddressesOf(name: string): Promise<readonly string[] | undefined> {
    const kept = this.#known.get(name);
    if (kept && performance.now() - kept.atMs < KEPT_MS) return kept.addresses;
    const addresses = this.#addressesOf(name);
    this.#known.set(name, { addresses, atMs: performance.now() });
    return addresses;
  }

  async #addressesOf(name: string): Promise<readonly string[] | undefined> {
    const inCluster = OTHER_NAME.test(name) ? `${outsideService(name)}.${OUTSIDE}.svc.cluster.local` : name;
    const [, pod, service = "", namespace = ""] = NAME.exec(inCluster) ?? [];
    if (service === "") return undefined;
    const found = await this.#read<Service>(`/api/v1/namespaces/${namespace}/services/${service}`);
    if (found === undefined) return undefined;
    if (found.spec.clusterIP !== "None") return pod === undefined ? [found.spec.clusterIP] : undefined;
    const label = encodeURIComponent(`kubernetes.io/service-name=${service}`);
    const slices = await this.#read<Slices>(
      `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?labelSelector=${label}`,
    );
    const addresses = (slices?.items ?? [])
      .flatMap(({ endpoints }) => endpoints ?? [])
      .filter(({ conditions, hostname }) => conditions.ready !== false && (!pod || hostname === pod))
      .flatMap((endpoint) => endpoint.addresses);
    return addresses.length > 0 ? addresses : undefined;
  }

  async #read<T>(path: string): Promise<T | undefined> {
    try {
      return JSON.parse(await callKubernetes(this.#endpoint, { method: "GET", path })) as T;
    } catch (error) {
      if (error instanceof KubernetesError && error.status === 404) return undefined;
      throw error;
    }
  }
}
