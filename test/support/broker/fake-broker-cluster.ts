// The cluster as the broker's proxy sees it, in memory.
import { createSecureContext, type SecureContext } from "node:tls";
import { BrokerRejection } from "#apps/broker/broker-rejection.ts";
import type {
  BrokerCluster,
  Credential,
  Program,
  Service,
  Session,
  Use,
} from "#apps/broker/cluster/broker-cluster.ts";
import type { TestAuthority } from "#test/certificates/test-authority.ts";

export const PLACEHOLDER = "ghp_placeholder00000000000";
export const SECRET = "ghp_real/secret+1234567890";

export function aService(changes: Partial<Service> = {}): Service {
  return {
    name: "github",
    hosts: [],
    methods: [],
    paths: [],
    approve: [],
    place: "header",
    placeName: "Authorization",
    placeFormat: "Bearer {credential}",
    username: "",
    placeholder: PLACEHOLDER,
    allowedAddresses: [],
    ...changes,
  };
}

export class FakeBrokerCluster implements BrokerCluster {
  readonly authority: TestAuthority;
  /** By tokens. */
  readonly programs = new Map<string, readonly Service[]>();
  /** By names of services. */
  readonly credentials = new Map<string, Credential>([["github", SECRET]]);
  readonly #contexts = new Map<string, SecureContext>();

  constructor(authority: TestAuthority) {
    this.authority = authority;
  }

  async session({ token }: Program): Promise<Session> {
    const services = this.programs.get(token);
    if (services === undefined) throw new BrokerRejection(403, "permission denied");
    return { accessor: `accessor of ${token}`, services };
  }

  lastKnownSession(program: Program): Promise<Session> {
    return this.session(program);
  }

  async credential({ service }: Use): Promise<Credential> {
    const credential = this.credentials.get(service.name);
    if (credential === undefined) throw new BrokerRejection(403, `${service.name} has no credential`);
    return credential;
  }

  async secureContext(host: string): Promise<SecureContext> {
    const known = this.#contexts.get(host);
    if (known) return known;
    const { pem, keyPem } = await this.authority.issue({ names: [{ type: "dns", value: host }] });
    const made = createSecureContext({ cert: pem, key: keyPem, ca: [] });
    this.#contexts.set(host, made);
    return made;
  }
}
