// Records of earlier builds go on working.
import assert from "node:assert/strict";
import { test } from "node:test";
import { listRecord } from "#auth/cert/revocation-lists.ts";
import { roleRecord as certRole, OCSP_DEFAULTS } from "#auth/cert/role.ts";
import { configRecord } from "#auth/jwt/jwt-config.ts";
import { roleRecord as jwtRole, NEW_ROLE } from "#auth/jwt/role.ts";
import { utf8 } from "#lib/base/bytes.ts";

const stored = (kind: string, content: unknown) =>
  utf8(`${kind}/1\n${typeof content === "string" ? content : JSON.stringify(content)}`);

test("a jwt mount from before logins by browser still checks tokens, and has no browser logins", () => {
  const before = {
    publicKeys: ["pem"],
    jwksUrl: "",
    jwksCaPem: "",
    algorithms: [],
    boundIssuer: "",
    defaultRole: "ci",
  };
  const config = configRecord.decode(stored("jwt-config", before));
  assert.deepEqual([config.publicKeys, config.defaultRole, config.clientId], [["pem"], "ci", ""]);
  const { type: _type, browser: _browser, ...role } = { ...NEW_ROLE, userClaim: "sub", boundSubject: "job" };
  const read = jwtRole.decode(stored("jwt-role", role));
  assert.deepEqual([read.type, read.userClaim, read.browser], ["jwt", "sub", NEW_ROLE.browser]);
});

test("certificate roles from before OCSP ask no server, and uploaded lists are not fetched", () => {
  const ocsp = {
    ocsp_ca_certificates: "",
    ocsp_servers_override: [],
    ocsp_fail_open: true,
    ocsp_query_all_servers: false,
  };
  const role = certRole.decode(stored("cert-role", { certificate: "pem", ocsp }));
  assert.deepEqual(role.ocsp, { ...OCSP_DEFAULTS, ocsp_fail_open: true });
  assert.deepEqual(listRecord.decode(stored("cert-revocation-list", "ff 10")), {
    serials: new Set(["ff", "10"]),
  });
});
