// After an import, each LDAP login has the outcome that it has on Vault: same alias, same policies, or a
// rejection. Set VAULT_PROGRAM to compare with another version.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import { vaultProgram } from "#test/compare/vault-program.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { imported } from "#test/imported-mount.ts";
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";

const program = vaultProgram();
const skip = program === undefined ? "HashiCorp's vault is not on this machine" : slapdMissing();

const PEOPLE = "ou=people,dc=example,dc=org";
const GROUPS = "ou=groups,dc=example,dc=org";
const entry = (dn: string, ...lines: string[]) => `dn: ${dn}\n${lines.join("\n")}\n\n`;
const user = (rdn: string, ...lines: string[]) =>
  entry(
    `${rdn},${PEOPLE}`,
    "objectClass: inetOrgPerson\nobjectClass: principal\nsn: x\nuserPassword: pw",
    ...lines,
  );
const LDIF = [
  entry(PEOPLE, "objectClass: organizationalUnit"),
  entry(GROUPS, "objectClass: organizationalUnit"),
  user("uid=ann", "cn: Ann Lee", "mail: a@example.org", "userPrincipalName: ann@example.org"),
  user("uid=bob", "uid: robert", "uid: bob", "cn: bob", "cn: Robert Roe"),
  user("uid=Mia", "cn: Mia", "userPrincipalName: m.orr@example.org", "sAMAccountName: mia"),
  user("uid=zoë", "cn: Zoë"),
  user("uid=İpek", "cn: İpek"),
  user("uid=ΟΔΟΣ", "cn: ΟΔΟΣ"),
  entry(`cn=İK,${GROUPS}`, "objectClass: groupOfNames", `member: uid=ann,${PEOPLE}`),
  entry(`cn=two  spaces,${GROUPS}`, "objectClass: groupOfNames", `member: uid=ann,${PEOPLE}`),
  user("uid=a#b=c", "cn: odd"),
  user("cn=Roe\\, Dan", "uid: dan", "uid: danny"),
  user("cn=nameless", "mail: n@example.org"),
  entry(
    `cn=ops,${GROUPS}`,
    "objectClass: groupOfNames",
    "description: builders",
    `member: uid=ann,${PEOPLE}`,
  ),
  entry(`cn=R\\,D,${GROUPS}`, "objectClass: groupOfNames", `member: uid=bob,${PEOPLE}`),
  entry(`cn=unix,${GROUPS}`, "objectClass: posixGroup\ngidNumber: 1", "memberUid: Mia", "memberUid: danny"),
].join("");

const LOGINS = [
  ...["ann", "Ann", "a@example.org", "bob", "robert", "mia", "Mia", "m.orr", "zoë", "a#b=c"],
  ...["dan", "danny", "n@example.org", "İpek", "ΟΔΟΣ"],
];
const MAPPED = [
  ...["ops", "builders", "unix", "r,d", "ann lee", "ik", "two spaces"].map((name) => `groups/${name}`),
  ...["ann", "bob", "robert", "dan", "danny", "mia", "ipek", "οδοσ"].map((name) => `users/${name}`),
];

const SEVERAL_NAMES = "(|(uid={{.Username}})(mail={{.Username}}))";
const MEMBER_OF = { groupdn: PEOPLE, groupfilter: "(uid={{.Username}})" };
const SEARCHES = {
  "a direct bind": {},
  "a Bind DN": ADMIN,
  "an anonymous search": { discoverdn: true },
  "several login names": { ...ADMIN, userfilter: SEVERAL_NAMES },
  "another attribute as the alias": { ...ADMIN, userattr: "cn", userfilter: SEVERAL_NAMES },
  upndomain: { ...ADMIN, upndomain: "example.org" },
  "sAMAccountName logins": { ...ADMIN, upndomain: "example.org", enable_samaccountname_login: true },
};
const SETTINGS = {
  ...SEARCHES,
  ...Object.fromEntries(
    Object.entries(SEARCHES).map(([name, one]) => [
      `${name} and username_as_alias`,
      { ...one, username_as_alias: true },
    ]),
  ),
  "case-sensitive names": { ...ADMIN, case_sensitive_names: true, username_as_alias: true },
  ...Object.fromEntries(
    ["=Zo\\c3\\ab", "=Zoë", "=*o\\c3\\ab*", ":caseIgnoreMatch:=Zo\\c3\\ab"].map((match) => [
      `a userfilter that excludes cn${match}`,
      { ...ADMIN, userfilter: `(&(uid={{.Username}})(!(cn${match})))` },
    ]),
  ),
  "a custom groupattr": { groupattr: "description" },
  "a custom groupattr in the wrong case": { groupattr: "Description" },
  memberOf: { ...MEMBER_OF, groupattr: "memberOf" },
  "memberOf in the wrong case": { ...MEMBER_OF, groupattr: "memberof" },
  "the old rule for common names": {
    ...MEMBER_OF,
    groupattr: "memberOf",
    use_pre111_group_cn_behavior: true,
  },
  "an empty groupfilter": { groupfilter: "" },
  "a missing groupdn": { groupdn: "ou=missing,dc=example,dc=org" },
  "an empty groupattr": { groupattr: "" },
  "an anonymous group search": { ...ADMIN, anonymous_group_search: true },
};

type Send = (method: string, path: string, body?: Record<string, unknown>) => Promise<VaultRecord>;

async function outcomesOf(send: Send) {
  const outcomes: Record<string, unknown> = {};
  for (const name of LOGINS) {
    const { auth } = await send("POST", `auth/old/login/${name}`, { password: "pw" });
    const [alias] = auth ? (await send("GET", `identity/entity/id/${auth.entity_id}`)).data.aliases : [];
    outcomes[name] = auth
      ? { alias: alias.name, metadata: alias.metadata, policies: auth.token_policies }
      : "rejected";
  }
  return outcomes;
}

describe("an imported LDAP auth method", { skip }, () => {
  const started = new AsyncDisposableStack();
  let slapd: Slapd;
  let client: HttpClient;
  after(() => started.disposeAsync());
  before(async () => {
    slapd = started.use(await Slapd.start(LDIF));
    const address = `127.0.0.1:${await freePort()}`;
    const flags = [
      "-dev",
      "-dev-no-store-token",
      "-dev-root-token-id=root",
      `-dev-listen-address=${address}`,
    ];
    const server = new PrintingProcess(program ?? "", ["server", ...flags]);
    started.defer(async () => void (await server.end("SIGKILL")));
    await server.printed("Root Token");
    client = started.use(new HttpClient({ address: `http://${address}`, token: "root" }));
  });

  const atVault: Send = async (method, path, body) => {
    const response = await client.send({ method, path: `/v1/${encodeURI(path).replace("#", "%23")}`, body });
    return response.status === 204 ? undefined : response.json;
  };

  /** The mount's records as Vault stores them. */
  async function configureVault(settings: object) {
    await atVault("DELETE", "sys/auth/old");
    await atVault("POST", "sys/auth/old", { type: "ldap" });
    const config = { url: slapd.url, userdn: PEOPLE, userattr: "uid", groupdn: GROUPS, ...settings };
    await atVault("POST", "auth/old/config", config);
    for (const path of MAPPED)
      await atVault("POST", `auth/old/${path}`, { policies: [path.replace(/\W/g, "-")] });
    const [uuid] = (await atVault("GET", "sys/raw/auth/?list=true")).data.keys;
    const records: Record<string, unknown> = {};
    for (const name of ["config", ...MAPPED.map((path) => path.replace("s/", "/"))])
      records[name] = JSON.parse((await atVault("GET", `sys/raw/auth/${uuid}${name}`)).data.value);
    return records;
  }

  for (const [title, settings] of Object.entries(SETTINGS))
    test(`with ${title} identifies users as Vault does`, async () => {
      const records = await configureVault(settings);
      const serverVersion = `vault-${(await atVault("GET", "sys/health")).version}`;
      const { core, stopped } = await imported(ldapEngine, records, { serverVersion, servers: [slapd.url] });
      assert.deepEqual(stopped, []);
      const expected = await outcomesOf(atVault);
      // Vault before 1.16 rejects all logins.
      if (title !== "a missing groupdn") assert.notEqual(expected.ann, "rejected");
      const atCoffer: Send = (method, path, body) =>
        method === "GET" ? core.get(path) : core.post(path, body, null);
      assert.deepEqual(await outcomesOf(atCoffer), expected);
    });
});
