// A real server with every secrets engine and auth method mounted in two namespaces, canaries in their
// records, an audit device, and a loaded snapshot of it all.
import { closeSync, mkdtempSync, openSync, readSync, rmSync, statSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ENGINES } from "#test/all-engines.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { Api, type Values } from "./api.ts";
import { AUTH_FIXTURES } from "./auth-fixtures.ts";
import { Canaries } from "./canaries.ts";
import { CORE_FIXTURES } from "./core-fixtures.ts";
import { ENGINE_FIXTURES } from "./engine-fixtures.ts";
import { type ExternalMock, startExternalMock } from "./external-mock.ts";
import { buildProbes, discoverRoutes, type Probe, type Route } from "./probes.ts";
import type { Fixture, Prepare, Stage } from "./subject.ts";

export const TEAM = "team/";
export const SIBLING = "other/";
export const NAMESPACES = ["", TEAM] as const;

export interface Subject {
  /** The default path of the mount. */
  readonly label: string;
  /** The body that enables it. Absent: every namespace has it. */
  readonly enable?: Values;
  readonly prepare: Prepare;
}

export interface Mounted {
  readonly subject: Subject;
  readonly stage: Stage;
  readonly fixture: Fixture;
}

const FIXTURES: Readonly<Record<string, Prepare>> = {
  ...ENGINE_FIXTURES,
  ...AUTH_FIXTURES,
  ...CORE_FIXTURES,
};

/** A new engine without a fixture is still mounted, and the coverage check names the routes that need one. */
function listSubjects(): Subject[] {
  const subject = (label: string, enable?: Values): Subject => ({
    ...{ label, prepare: FIXTURES[label] ?? (async () => ({})) },
    ...(enable && { enable }),
  });
  return [
    subject("kv2/", { type: "kv", options: { version: "2" } }),
    ...ENGINES.filter(({ type }) => type !== "cubbyhole").map(({ kind, type }) =>
      subject(`${kind === "auth" ? "auth/" : ""}${type}/`, { type }),
    ),
    ...Object.keys(CORE_FIXTURES).map((label) => subject(label)),
  ];
}

export class World implements AsyncDisposable {
  readonly api: Api;
  readonly canaries = new Canaries();
  readonly subjects = listSubjects();
  readonly routes = new Map<Subject, Route[]>();
  readonly probes: Probe[] = [];
  /** Paths, from the root namespace, that only the snapshot still has. */
  readonly deleted = new Set<string>();
  readonly auditFile: string;
  snapshotId = "";
  readonly #resources: AsyncDisposableStack;
  readonly #external: ExternalMock;
  readonly #directory: string;
  #auditBytes = 0;
  #names = 0;

  private constructor(api: Api, resources: AsyncDisposableStack, external: ExternalMock, directory: string) {
    this.api = api;
    this.#resources = resources;
    this.#external = external;
    this.#directory = directory;
    this.auditFile = join(directory, "audit.log");
  }

  static async start(): Promise<World> {
    await using resources = new AsyncDisposableStack();
    const directory = mkdtempSync(join(tmpdir(), "coffer-routes-"));
    resources.defer(() => rmSync(directory, { recursive: true, force: true }));
    const external = resources.use(await startExternalMock());
    const { origin } = external;
    const env = {
      ...{ HTTP_PROXY: origin, HTTPS_PROXY: origin, NO_PROXY: "127.0.0.1", GCE_METADATA_HOST: "off" },
      ...{ AWS_EC2_METADATA_SERVICE_ENDPOINT: "off", AZURE_POD_IDENTITY_AUTHORITY_HOST: "off" },
    };
    const config = "unsafe_allow_api_audit_creation = true\nintrospection_endpoint = true";
    const server = resources.use(
      await UnsealedServer.start({
        tls: false,
        config: `${config}\nkmip_namespace_ports = ["1024-65535"]`,
        env,
      }),
    );
    const client = resources.use(server.anybody.with({ timeoutMs: 120_000 }));
    const world = new World(new Api(client, server.rootToken), resources.move(), external, directory);
    try {
      await world.#populate();
      return world;
    } catch (error) {
      await world[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #populate(): Promise<void> {
    const { api } = this;
    await this.#enableAudit();
    for (const namespace of [TEAM, SIBLING]) await api.write("", `sys/namespaces/${namespace.slice(0, -1)}`);
    for (const namespace of [...NAMESPACES, SIBLING])
      await api.write(namespace, "auth/token/roles/with-entity", { allowed_entity_aliases: "*" });
    const mounts: Mounted[] = [];
    for (const namespace of NAMESPACES)
      for (const subject of this.subjects) mounts.push(await this.mount(subject, namespace, subject.label));
    await this.#loadSnapshot();
    for (const mounted of mounts) {
      const { subject, stage, fixture } = mounted;
      if (!this.routes.has(subject))
        this.routes.set(subject, await discoverRoutes(api, stage, subject.label));
      for (const route of this.routes.get(subject) ?? []) this.probes.push(...this.probesFor(route, mounted));
      for (const path of fixture.deleted ?? []) {
        await api.delete(stage.namespace, stage.mount + path);
        this.deleted.add(stage.namespace + stage.mount + path);
      }
    }
    this.#auditBytes = statSync(this.auditFile).size;
  }

  #enableAudit(): Promise<unknown> {
    return this.api.write("", "sys/audit/file", { type: "file", options: { file_path: this.auditFile } });
  }

  /** Auditing is much of a request's cost, and only Accounting and the activity search need it. */
  async withoutAudit(work: () => Promise<void>): Promise<void> {
    await this.api.delete("", "sys/audit/file");
    await work();
    await this.#enableAudit();
  }

  async #loadSnapshot(): Promise<void> {
    const { bytes } = await this.api.must({
      method: "GET",
      namespace: "",
      path: "sys/storage/raft/snapshot",
    });
    this.snapshotId = (await this.api.write("", "sys/storage/raft/snapshot-load", bytes)).data.snapshot_id;
  }

  /** Enables the subject at this path, unless it is built in, and fills it. */
  async mount(subject: Subject, namespace: string, mount: string): Promise<Mounted> {
    const { api, canaries } = this;
    const table = mount.startsWith("auth/") ? "sys/" : "sys/mounts/";
    if (subject.enable) await api.write(namespace, table + mount.slice(0, -1), subject.enable);
    const inNamespace = (homes: readonly string[]) => homes.map((home) => namespace + home);
    const stage: Stage = {
      ...{
        api,
        namespace,
        mount,
        external: this.#external.origin,
        redisPort: this.#external.redisPort,
        directory: this.#directory,
      },
      // A lease ID contains the name of its role.
      name: canaries.plant("name", inNamespace([mount, "sys/leases"])),
      canary: (kind, homes = [mount]) => canaries.plant(kind, inNamespace(homes)),
      watch: (text, homes) => canaries.watch(text, inNamespace(homes)),
      unique: (prefix) => this.unique(prefix),
      write: (path, body) => api.write(namespace, mount + path, body),
      read: (path) => api.must({ method: "GET", namespace, path: mount + path }),
    };
    return { subject, stage, fixture: await subject.prepare(stage) };
  }

  probesFor(route: Route, { stage, fixture }: Mounted): Probe[] {
    return buildProbes(route, stage, {
      ...fixture,
      samples: { snapshot_id: this.snapshotId, ...fixture.samples },
    });
  }

  unique(prefix: string): string {
    return `${prefix}-${++this.#names}`;
  }

  /** Keeps only the entries of the setup, so that the activity search has canaries to find and stays fast. */
  trimAuditLog(): void {
    truncateSync(this.auditFile, this.#auditBytes);
  }

  /** The entries since the log was last trimmed. Trims it again. */
  takeAuditLines(): string[] {
    const bytes = Buffer.alloc(statSync(this.auditFile).size - this.#auditBytes);
    const file = openSync(this.auditFile, "r");
    readSync(file, bytes, { position: this.#auditBytes });
    closeSync(file);
    this.trimAuditLog();
    return bytes.toString().split("\n").filter(Boolean);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }
}
