import assert from "node:assert/strict";
import { test } from "node:test";
import { parseAutoJoin } from "#config/storage/retry-join.ts";
import type { ClusterOptions } from "#config/storage.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { accept, decide, lines } from "./decide.ts";

function raft(body: string): ClusterOptions {
  const { storage } = accept(
    `listener "tcp" { tls_disable = true }\nstorage "raft" {\npath = "/d"\n${body}\n}`,
  );
  assert.ok(storage.cluster);
  return storage.cluster;
}

test("a node that says nothing has Vault's standard values", () => {
  assert.deepEqual(raft(""), {
    nodeId: undefined,
    site: undefined,
    host: undefined,
    zone: undefined,
    autopilotUpdateIntervalMs: 2000,
    nodeCertificateLifetimeMs: 2_592_000_000,
    retryJoin: [],
    joinsAsNonVoter: false,
  });
});

test("a site's name may stand in commands, paths and labels as it is", () => {
  assert.equal(raft('site = "eu-central-2"').site, "eu-central-2");
  for (const name of ["Zürich", "Zurich", "a/b", "-a", "a".repeat(64)]) {
    const text = `listener "tcp" { tls_disable = true }\nstorage "raft" {\npath = "/d"\nsite = "${name}"\n}`;
    assert.match(lines(decide(text).errors).join(), /storage\.raft\.site/, name);
  }
});

test("retry_join may be blocks or a list of objects", () => {
  const blocks = raft(
    'retry_join { leader_api_addr = "http://a:1" }\nretry_join { leader_api_addr = "http://b:1/" }',
  );
  const list = raft(
    'retry_join = [{ "leader_api_addr" = "http://a:1" }, { "leader_api_addr" = "http://b:1" }]',
  );
  assert.deepEqual(blocks.retryJoin, list.retryJoin);
  assert.equal(list.retryJoin.length, 2);
});

test("an empty auto_join counts as unset, as in Vault", () => {
  const [join] = raft('retry_join { leader_api_addr = "http://a:1" auto_join = "" }').retryJoin;
  assert.deepEqual(join?.leader, { apiAddr: "http://a:1" });
});

test("certificates come inline or as files, keys never as plain text", () => {
  const pem = "-----BEGIN X-----\\nabcd\\n-----END X-----\\n";
  const [join] = raft(`retry_join {
    leader_api_addr = "https://a:1"
    leader_tls_servername = "leader"
    leader_ca_cert = "${pem}"
    leader_client_cert_file = "/c"
    leader_client_key = "${pem}"
  }`).retryJoin;
  assert.equal(join?.tlsServerName, "leader");
  assert.deepEqual(join?.clientCert, { kind: "file", path: "/c" });
  assert.ok(join?.clientKey?.kind === "inline");
  assert.match(utf8Text(join.clientKey.pem.reveal()), /^-----BEGIN X-----\nabcd\n/);
  assert.equal(JSON.stringify(join.clientKey), '{"kind":"inline","pem":"[redacted]"}');
});

test("auto_join is a search for pods, on Vault's standard port", () => {
  const [join] = raft('retry_join { auto_join = "provider=k8s namespace=v" }').retryJoin;
  assert.ok(join !== undefined && "search" in join.leader);
  assert.deepEqual([join.leader.scheme, join.leader.port], ["https", 8200]);
  assert.deepEqual(parseAutoJoin(join.leader.search), {
    namespace: "v",
    labelSelector: "",
    fieldSelector: "",
    usesHostNetwork: false,
    serviceAccount: undefined,
  });
});

test("auto_join's values may have blanks in quotes, and = as they are", () => {
  const text =
    'provider=k8s label_selector="app=vault, tier in (a, \\"b\\")" host_network=true service_account=/sa';
  assert.deepEqual(parseAutoJoin(Secret.ofText(text)), {
    namespace: "default",
    labelSelector: 'app=vault, tier in (a, "b")',
    fieldSelector: "",
    usesHostNetwork: true,
    serviceAccount: "/sa",
  });
});

test("file and inmem are nodes without others, on disk and in memory", () => {
  const alone = { diskReserveBytes: undefined, cluster: undefined };
  const listener = 'listener "tcp" { tls_disable = true }\n';
  const file = accept(`${listener}storage "file" { path = "/d" max_entry_size = "2MiB" }`).storage;
  assert.deepEqual(file, { type: "file", path: "/d", maxEntryBytes: 2_097_152, ...alone });
  const inmem = accept(`${listener}storage "inmem" {}`).storage;
  assert.deepEqual(inmem, { type: "inmem", path: undefined, maxEntryBytes: 1_048_576, ...alone });
});

test("a node ID may contain a slash, as those of Juju do", () => {
  assert.equal(raft('node_id = "shop-vault/0"').nodeId, "shop-vault/0");
});
