// Every constraint denies some caller, and a new one without a test fails here.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { testBounds } from "#test/security/bound.ts";
import { checkPage, madeTable } from "#test/security/made-tables.ts";
import { writtenFields } from "#test/security/written-fields.ts";
import { CERTIFICATE_BOUNDS } from "./certificate-bounds.ts";
import { KEY_BOUNDS } from "./key-bounds.ts";
import { LOGIN_BOUNDS } from "./login-bounds.ts";
import { TESTED_ELSEWHERE } from "./tested-elsewhere.ts";
import { TOKEN_BOUNDS } from "./token-bounds.ts";

/** Names that fields with bounds have. */
const LIKE_A_BOUND =
  /^(allow|allowed|bind|bound|denied|deny|disable|disallow|disallowed|enforce|exclude|excluded|max|min|permitted|require|required|restrict)_|_(bound|cidrs?|cidr_list|limit|max_ttl|num_uses|only|required)$|^(disabled|expiration|num_uses|rate)$/;
/** They say how another field is read, let in whom another one keeps out, or bound what the server itself does. */
const NO_BOUNDS = new Set(
  `allow_commas_in_identity_templates allow_globs_in_identity_templates allow_slashes_in_identity_templates
  allow_wildcards_in_identity_templates allowed_domains_template allowed_uri_sans_template allowed_users_template bound_claims_type
  enforce_leaf_not_after_behavior exclude_cn_from_sans

  allow_expired_cert_revocation allow_gce_inference allow_instance_migration allow_rotation allowed_headers allow_replace_key
  allow_store_key allowed_kubernetes_namespace_selector allowed_metadata_extensions allowed_origins allowed_response_headers allowed_sts_header_values
  bound_service_account_namespace_selector disable_binding disable_check_in_enforcement disable_iss_validation
  require_matching_certificate_algorithms

  disable_automated_rotation disable_escaping disable_local_ca_jwt disable_periodic_tidy disable_upgrade_migration
  max_connection_lifetime max_crl_entries max_idle_connections max_open_connections max_operations max_page_size max_retries
  max_retry_delay max_startup_backoff_duration max_token_name_length max_trailing_logs max_versions min_quorum
  min_startup_backoff_duration`.split(/\s+/),
);

const rows = [...TOKEN_BOUNDS, ...LOGIN_BOUNDS, ...CERTIFICATE_BOUNDS, ...KEY_BOUNDS];
for (const bounded of rows) testBounds(bounded);

const elsewhere = Object.values(TESTED_ELSEWHERE).flatMap((tests) => Object.values(tests));
const tested = new Set([
  ...rows.flatMap(({ mount, bounds }) => bounds.map(({ field }) => `${mount} ${field}`)),
  ...elsewhere.flatMap((named) => {
    const [mount, ...fields] = named.split(" ");
    return fields.map((field) => `${mount} ${field}`);
  }),
]);
const all = (await writtenFields()).filter(({ field }) => !field.currentName && !field.isIgnored);
const narrowing = all.filter(({ field }) => field.narrows);
const titleOf = ({ mount, name }: (typeof narrowing)[number]): string => `${mount} ${name}`;

test("a field that is named like a bound is declared as one, or stands here", () => {
  const silent = all.filter(({ name, field }) => LIKE_A_BOUND.test(name) && !field.narrows);
  // What a request asks of a mount, and settings that are given with a key that is imported.
  const ofRequests = ["identity max_age", "transit allow_plaintext_backup"];
  const left = silent.filter((one) => !NO_BOUNDS.has(one.name) && !ofRequests.includes(titleOf(one)));
  assert.deepEqual(left.map(titleOf), []);
});

test("every constraint has a test that violates it", () => {
  // Settings of all login methods are one field.
  const shared = [...Map.groupBy(narrowing, ({ field }) => field).values()];
  const without = shared.filter((places) => !places.some((place) => tested.has(titleOf(place))));
  assert.deepEqual([...new Set(without.map(([place]) => place && titleOf(place)))].sort(), []);
});

test("test/security/bounds.md lists them", () => {
  const rowsTested = Map.groupBy(
    [...new Set(narrowing.map(titleOf))].filter((title) => tested.has(title)),
    (title) => fileOf(title),
  );
  const rows = [...rowsTested].map(([file, titles]) => {
    const mounts = Map.groupBy(titles, (title) => title.split(" ")[0] ?? "");
    const fields = [...mounts].map(
      ([mount, own]) => `${mount}: ${own.map((title) => `\`${title.split(" ")[1]}\``).join(", ")}`,
    );
    return [fields.join("; "), file];
  });
  checkPage("../test/security/bounds.md", () => madeTable(["Settings", "Test"], rows));
});

/** Below `test/`. Settings that all logins share are tested where tokens are. */
function fileOf(title: string): string {
  const found = Object.entries(TESTED_ELSEWHERE).find(([, tests]) =>
    Object.values(tests).some((named) => {
      const [mount, ...fields] = named.split(" ");
      return fields.some((field) => `${mount} ${field}` === title);
    }),
  );
  return found?.[0] ?? "security/bounds/bounds.test.ts";
}

test("the tests that are named for them are there", () => {
  for (const [file, titles] of Object.entries(TESTED_ELSEWHERE)) {
    const text = readFileSync(join(import.meta.dirname, "../..", file), "utf8");
    for (const title of Object.keys(titles)) assert.ok(text.includes(title), `${file}: ${title}`);
  }
  const known = new Set(narrowing.map(titleOf));
  assert.deepEqual(
    [...tested].filter((title) => !known.has(title)),
    [],
  );
});
