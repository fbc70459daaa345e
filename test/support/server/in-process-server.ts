// The server's real core and import service on an in-memory node, for tests that only inspect an import's
// plan or result. It has no listeners, plugins or expiry.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { assemble } from "#apps/server/request/assemble.ts";
import type { AssembleOptions, ServerServices } from "#apps/server/request/server-services.ts";
import { systemClock } from "#apps/server/system-clock.ts";
import { createSharedMemory } from "#apps/server/threads/shared-memory.ts";
import { DEFAULT_LOCKOUT } from "#core/lockout/lockout-rule.ts";
import type { AuditLog } from "#core/model/audit-log.ts";
import { writeFirstMounts } from "#core/mounts/namespaces/first-mounts.ts";
import { type CoreResources, createCoreResources } from "#core/pipeline/core-resources.ts";
import { writeDefaultPolicy } from "#core/policies/policy-store.ts";
import type { JobKind } from "#core/state/job-record.ts";
import { seedTokens } from "#core/tokens/token-issuer.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import type { RecordSnapshot } from "#storage/level/record-snapshot.ts";
import { setLogTime } from "#storage/shared/log-time.ts";
import { jobRunner } from "#test/core-harness/job-runner.ts";
import { plainPasswords } from "#test/core-harness/plain-passwords.ts";
import { TestNode } from "#test/core-harness/test-node.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";
import { rejected, responded } from "#test/core-harness/test-response.ts";
import { type HttpCall, HttpClient, type HttpClientOptions } from "#test/http-client/http-client.ts";
import { HttpResponse } from "#test/http-client/http-response.ts";
import { importPaths } from "#vault-import/import-paths.ts";
import { ImportService } from "#vault-import/import-service.ts";

const ROOT_TOKEN = "hvs.RootTokenOfTheTestCore00";
const MAX_TTL_SECONDS = 768 * 3600;

export class InProcessServer implements AsyncDisposable {
  readonly root: HttpClient;
  readonly #jobs: ReturnType<typeof jobRunner>;
  readonly #directory = mkdtempDisposableSync(join(tmpdir(), "coffer-import-"));

  private constructor(node: TestNode, thread: CoreResources, audit?: AuditLog) {
    const parts = assembled(node, thread, this.#directory.path, audit);
    const kinds = [
      ...parts.tokens.jobKinds,
      ...parts.effectServices.leases.jobKinds,
      parts.removal as JobKind,
    ];
    this.#jobs = jobRunner({ ...thread, kinds });
    this.#jobs.start();
    this.root = new PipelineClient(parts, ROOT_TOKEN);
  }

  static async start(audit?: AuditLog): Promise<InProcessServer> {
    const node = await TestNode.initialised();
    const thread = resourcesOf(node);
    await thread.transactor.run((transaction) => {
      writeFirstMounts(transaction, ROOT_NAMESPACE);
      writeDefaultPolicy(transaction, ROOT_NAMESPACE);
      seedTokens(transaction, ROOT_TOKEN);
    });
    return new InProcessServer(node, thread, audit);
  }

  as(token: string): HttpClient {
    return this.root.with({ token });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#jobs.stop();
    this.#directory.remove();
  }
}

function unavailable(): never {
  throw new Error("this test needs a server process");
}

function resourcesOf(node: TestNode): CoreResources {
  // The old server's records have real times.
  node.clock.advanceMs(Date.now() - node.clock.wallMs());
  setLogTime(node.status, systemClock.monotonicMs(), {
    logTimeMs: Date.now(),
    offset: undefined,
    isWarm: true,
  });
  return createCoreResources({
    ...node,
    memory: { ...createSharedMemory(), ...node.memory, changes: node.ring },
    store: node.disk.store,
    clock: systemClock,
    pause: (ms, signal) => delay(ms, undefined, { signal }).catch(() => {}),
    passwords: plainPasswords,
    keyWork: ownKeyWork,
    lockouts: { approle: DEFAULT_LOCKOUT, ldap: DEFAULT_LOCKOUT, userpass: DEFAULT_LOCKOUT },
    systemLimits: { defaultTtlSeconds: MAX_TTL_SECONDS, maxTtlSeconds: MAX_TTL_SECONDS },
    callHsm: unavailable,
    rootKeyLost: unavailable,
  });
}

function assembled(
  node: TestNode,
  thread: CoreResources,
  dataDirectory: string,
  audit?: AuditLog,
): ServerServices {
  const data = { dataDirectory, maxEntryBytes: 1024 * 1024, record: { nodeId: "n1" } };
  const unmeasured = (part: unknown) => part;
  const options = {
    data,
    audit,
    isAudited: audit !== undefined,
    auditRules: {},
    members: { ids: { clusterId: node.clusterId } },
    membership: {},
    node: { facts: { apiAddress: "http://127.0.0.1:8200" } },
    plugins: { isEnabled: false },
    telemetry: { systemPaths: [], instruments: { tokens: unmeasured, externalCalls: unmeasured } },
  } as unknown as AssembleOptions;
  const imports = async () =>
    new ImportService({
      ...data,
      thread,
      mounts: parts.mounts,
      peers: { freeze: () => frozen(node) },
      delivery: { isPossible: false, allReadPlans: true } as never,
      assemble: (staged) => assemble({ ...options, thread: staged, archivePaths: [] }),
      openSeal: unavailable,
    });
  const parts: ServerServices = assemble({ ...options, thread, archivePaths: importPaths(imports) });
  return parts;
}

function frozen({ disk }: TestNode): RecordSnapshot {
  const store = disk.store.snapshot();
  const find = async (keys: readonly string[]) =>
    new Map(keys.filter((key) => store.getRaw(key)).map((key) => [key, store.getRaw(key)]));
  return Object.assign(store, { find }) as unknown as RecordSnapshot;
}

class PipelineClient extends HttpClient {
  readonly #parts: ServerServices;
  readonly #token: string;

  constructor(parts: ServerServices, token: string) {
    super({ address: "" });
    this.#parts = parts;
    this.#token = token;
  }

  override with({ token = this.#token, namespace }: Partial<HttpClientOptions>): HttpClient {
    return namespace ? unavailable() : new PipelineClient(this.#parts, token);
  }

  override async send({ method, path, body }: HttpCall): Promise<HttpResponse> {
    const [target = "", search] = path.slice("/v1/".length).split("?");
    const { list, ...query } = Object.fromEntries(new URLSearchParams(search));
    const content = body instanceof Uint8Array ? { rawBody: Readable.from([body]) } : { body };
    const request = { method: list ? "LIST" : method, path: decodeURIComponent(target), query, ...content };
    const handle = async () => this.#parts.pipeline.handle(asRequest(request as TestRequest, this.#token));
    const response = await handle().then(responded, rejected);
    if (response.status === 500) throw response.thrown;
    return new HttpResponse(
      response.status,
      response.headers,
      Buffer.from(JSON.stringify(response.body) ?? ""),
    );
  }
}
