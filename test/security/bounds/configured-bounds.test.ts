// What the configuration bounds, a server rejects; and what it opens, one without that key keeps shut.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { ALL_STANZAS } from "#config/all-stanzas.ts";
import { freePort } from "#test/server/free-port.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-bounds-"));
const plugins = join(folder, "plugins");
const metricsPort = await freePort();
let open: UnsealedServer;
let bounded: UnsealedServer;

before(async () => {
  mkdirSync(plugins, { mode: 0o700 });
  const started = [
    UnsealedServer.start({
      tls: false,
      config: `ui = true
        introspection_endpoint = true
        enable_unauthenticated_access = ["generate-root"]
        allow_audit_log_prefixing = true
        plugin_directory = "${plugins}"`,
      listener: `telemetry { unauthenticated_metrics_access = true }
        inflight_requests_logging { unauthenticated_in_flight_requests_access = true }`,
    }),
    UnsealedServer.start({
      tls: false,
      config: `max_lease_ttl = "1h"
        listener "tcp" {
          address = "127.0.0.1:${metricsPort}"
          tls_disable = true
          telemetry { metrics_only = true }
        }`,
      listener: `telemetry { disallow_metrics = true }
        max_request_size = 20000
        max_request_json_memory = 15000
        max_request_json_strings = 100
        max_json_token = 600
        max_json_depth = 5
        max_json_string_value_length = 1000
        max_json_object_entry_count = 10
        max_json_array_element_count = 10
        redact_addresses = true
        redact_cluster_name = true
        redact_version = true`,
    }),
  ] as const;
  [open, bounded] = await Promise.all(started);
  for (const { root } of [open, bounded]) (await root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
});
after(async () => {
  await Promise.all([open, bounded].map((server) => server?.[Symbol.asyncDispose]()));
  rmSync(folder, { recursive: true });
});

type Ask = (server: UnsealedServer) => Promise<boolean>;
const anybody =
  (path: string): Ask =>
  async (server) =>
    (await server.anybody.get(path)).status === 200;
const shows =
  (path: string, name: string): Ask =>
  async ({ anybody }) =>
    Boolean((await anybody.get(path)).json[name]);
const stores =
  (value: unknown): Ask =>
  async ({ root }) =>
    (await root.put("/v1/kv/a", { value })).isDone;
/** Arrays of these lengths, one in the other. */
function nested([length, ...lengths]: readonly number[], value: unknown): unknown {
  return length === undefined ? value : Array.from({ length }, () => nested(lengths, value));
}
const audit = async ({ root }: UnsealedServer, file_path: string, more = {}): Promise<boolean> => {
  const made = await root.put("/v1/sys/audit/sample", { type: "file", options: { file_path, ...more } });
  if (made.isDone) await root.delete("/v1/sys/audit/sample");
  return made.isDone;
};

/** Whether the server lets it happen. */
const BOUNDS: Readonly<Record<string, Ask>> = {
  ui: anybody("/ui/"),
  introspection_endpoint: async ({ root }) => (await root.get("/v1/sys/internal/inspect/router/root")).isDone,
  enable_unauthenticated_access: anybody("/v1/sys/generate-root/attempt"),
  allow_audit_log_prefixing: (server) => audit(server, join(folder, "prefixed.log"), { prefix: "p" }),
  unauthenticated_metrics_access: anybody("/v1/sys/metrics?format=prometheus"),
  unauthenticated_in_flight_requests_access: anybody("/v1/sys/in-flight-req"),
  max_lease_ttl: async ({ root }) => {
    const { auth } = (await root.put("/v1/auth/token/create", { policies: "default", ttl: "2h" })).json;
    return auth.lease_duration > 3600;
  },
  max_request_size: stores(nested([9, 9], "x".repeat(500))),
  metrics_only: async (server) => {
    const address = server === bounded ? `http://127.0.0.1:${metricsPort}` : server.process.address;
    return (await fetch(`${address}/v1/sys/health`)).ok;
  },
  disallow_metrics: async ({ root }) => (await root.get("/v1/sys/metrics")).isDone,
  max_request_json_memory: stores(nested([3, 6], "x".repeat(900))),
  max_request_json_strings: stores(nested([6, 6, 4], "x")),
  max_json_token: stores(nested([9, 9, 9], 1)),
  max_json_depth: stores([[[[[[1]]]]]]),
  max_json_string_value_length: stores("x".repeat(1001)),
  max_json_object_entry_count: stores(Object.fromEntries(Array.from({ length: 11 }, (_, at) => [at, at]))),
  max_json_array_element_count: stores(Array.from({ length: 11 }, () => 1)),
  redact_addresses: shows("/v1/sys/leader", "leader_address"),
  redact_cluster_name: shows("/v1/sys/health", "cluster_name"),
  redact_version: shows("/v1/sys/health", "version"),
};

for (const [key, isLetIn] of Object.entries(BOUNDS))
  test(`${key} is obeyed`, async () => {
    assert.deepEqual([await isLetIn(open), await isLetIn(bounded)], [true, false]);
  });

test("no audit file lies where the server reads or runs files", async () => {
  assert.ok(await audit(open, join(folder, "audit.log")));
  const folders = [plugins, open.process.dataDirectory, join(import.meta.dirname, "../../../src")];
  for (const own of folders) assert.equal(await audit(open, join(own, "audit.log")), false, own);
});

const LIKE_A_BOUND =
  /^(allow|disable|disallow|enable|introspection|max|redact|require|ui$|unauthenticated|unsafe)|_(access|only)$|reject|require/;
/** With tests in these files, below `test/`. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  unsafe_allow_api_audit_creation: "integration/server/life.test.ts",
  disable_unauthed_rekey_endpoints: "integration/server/quorum.test.ts",
  disable_unauthed_generate_root_endpoints: "integration/server/quorum.test.ts",
  disable_lockout: "unit/core/lockout/lockout-rule.test.ts",
  max_request_duration: "unit/http-api/client-wait.test.ts",
  tls_require_and_verify_client_cert: "unit/lib/http/client-certificate.test.ts",
  x_forwarded_for_reject_not_authorized: "unit/lib/http/forwarded-for.test.ts",
  x_forwarded_for_reject_not_present: "unit/lib/http/forwarded-for.test.ts",
};
/** They let nobody do more or less. */
const NO_BOUNDS = new Set([
  "disable_clustering",
  "disable_performance_standby",
  "disable_standby_reads",
  "enable_response_header_hostname",
  "enable_response_header_raft_node_id",
]);

test("every key that is named like a bound stands here", () => {
  const opening = ALL_STANZAS.filter(({ title }) => /^$|^listener|^user_lockout/.test(title));
  const keys = opening.flatMap(({ keys }) =>
    Object.entries(keys).flatMap(([key, { use }]) => (use === "used" && LIKE_A_BOUND.test(key) ? [key] : [])),
  );
  const silent = keys.filter((key) => !(key in BOUNDS) && !(key in ELSEWHERE) && !NO_BOUNDS.has(key));
  assert.deepEqual([...new Set(silent)], []);
  for (const file of Object.values(ELSEWHERE))
    assert.ok(existsSync(join(import.meta.dirname, "../..", file)), file);
});
