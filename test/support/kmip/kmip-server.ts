// The engine `kmip` of a core in this process, behind a real port.
import assert from "node:assert/strict";
import { respondToMessage, tlsOf } from "#apps/server/request/kmip/serve-clients.ts";
import { localMountData } from "#apps/server/request/local-mount-data.ts";
import type { RequestOfNode } from "#apps/server/request/node-requester.ts";
import { listenerSpecs } from "#engines/kmip/listeners/wanted-listeners.ts";
import { KmipListener } from "#integrations/kmip/server/kmip-listener.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { aKmipCore, done, ROLE } from "./kmip-stage.ts";

export interface KmipServer extends AsyncDisposable {
  readonly core: TestCore;
  readonly port: number;
  /** PEM, here as below. */
  readonly ca: string;
  /** Of a client that may do everything. */
  readonly certificate: string;
  readonly key: string;
  /** Set: it ends each connection without a response. */
  isSilent: boolean;
  /** Called before each response. */
  onRequest?: (() => void) | undefined;
}

export async function aKmipServer(): Promise<KmipServer> {
  const core = await aKmipCore();
  const entry = core.thread.mounts.at("root", "kmip/") ?? assert.fail("no mount");
  const { store, clock } = core;
  const { barrier, cache } = core.thread;
  const thread = { store, barrier, cache, logTimeMs: () => clock.logTimeMs() };
  const [wanted] = await listenerSpecs(localMountData(thread, entry).cachedStorage);
  const { certificate = "", private_key: key = "" } = await done(core.post(`${ROLE}/credential/generate`));
  const { ca_pem: ca = "" } = await done(core.get("kmip/ca"));
  const options = {
    ask: (asked: RequestOfNode) => askCore(core, asked),
    mountPath: "kmip/",
    wallMs: Date.now,
  };
  const listener = new KmipListener({
    host: "127.0.0.1",
    port: 0,
    tls: tlsOf(wanted ?? assert.fail("no listener is wanted")),
    respond: async (message, client) => {
      server.onRequest?.();
      return server.isSilent ? undefined : respondToMessage(options, message, client);
    },
    rejected: () => {},
  });
  const port = await listener.listen();
  const server: KmipServer = {
    ...{ core, port, ca, certificate, key },
    isSilent: false,
    [Symbol.asyncDispose]: () => listener.close(0),
  };
  return server;
}

async function askCore(core: TestCore, asked: RequestOfNode): Promise<JsonObject> {
  // Clients name dates by their own clocks.
  core.clock.advanceMs(Math.max(0, Date.now() - core.clock.wallMs()));
  const { operation, path, parameters, connection } = asked;
  const given = Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, String(value)]));
  const common = {
    path,
    token: null,
    isFromNode: true,
    certificates: [connection?.clientCertificate ?? assert.fail("no certificate")],
  } as const;
  const response = await core.request(
    operation === "read"
      ? { ...common, method: "GET", query: given }
      : { ...common, method: "POST", body: given },
  );
  if (response.status >= 300)
    throw new VaultError("upstream_failed", response.errors.join(), { data: response.data });
  return response.data;
}
