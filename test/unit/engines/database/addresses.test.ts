// connection_url in all its forms. No refusal repeats it, since it may hold a password.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { hasPassword, withoutPassword } from "#engines/database/config/connection-record.ts";
import { pluginOf } from "#engines/database/plugins/all.ts";
import { readAddress as readMysql } from "#engines/database/plugins/mysql/server-address.ts";
import { readAddress as readPostgresql } from "#engines/database/plugins/postgresql/server-address.ts";

const LOGIN = "{{username}}:{{password}}";
const TCP = { host: "db.example", port: 5432 };
const ann = { username: "a nn", password: undefined };

describe("PostgreSQL", () => {
  const read = (connection_url: string, more = {}) =>
    readPostgresql({ connection_url, username: "a nn", ...more });
  const usual = {
    ...ann,
    places: [TCP],
    needsPrimary: false,
    connectMs: undefined,
    database: "app",
    sslMode: "prefer",
    requirements: { methods: undefined, bindsChannel: false },
    parameters: {},
  };
  const [one, two] = [
    { host: "one", port: 1 },
    { host: "two", port: 5432 },
  ];
  const both = { places: [one, two], needsPrimary: true, connectMs: 5000 };

  for (const [url, special] of [
    [`postgresql://${LOGIN}@db.example:5432/app`, {}],
    [`postgres://${LOGIN}@db.example?sslmode=disable`, { database: "a nn", sslMode: "disable" }],
    [
      "postgres://b%40b:pw%2F@[::1]:1/x",
      { username: "b@b", password: "pw/", places: [{ host: "::1", port: 1 }], database: "x" },
    ],
    ["host=db.example user={{username}} password={{password}} dbname='a b'", { database: "a b" }],
    [`postgresql://${LOGIN}@/app?host=/run/pg`, { places: [{ path: "/run/pg/.s.PGSQL.5432" }] }],
    [`postgresql://${LOGIN}@one:1,two/app`, both],
    ["host=one,two port=1,5432 dbname=app user={{username}} connect_timeout=2", { ...both, connectMs: 2000 }],
    [`postgresql://${LOGIN}@db.example/app?target_session_attrs=read-write`, { needsPrimary: true }],
    [
      `postgresql://${LOGIN}@db.example/app?search_path=a,b&options=-c%20role%3Dx&sslsni=1`,
      { parameters: { search_path: "a,b", options: "-c role=x" } },
    ],
  ] as const) {
    test(url, () => assert.deepEqual(read(url), { ...usual, ...special }));
  }

  test("demands of the login are read as libpq reads them", () => {
    const requirements = (words: string) => read(`postgresql://${LOGIN}@db.example/?${words}`).requirements;
    assert.deepEqual(requirements("require_auth=md5, scram-sha-256").methods, ["md5", "scram-sha-256"]);
    assert.deepEqual(requirements("require_auth=!password,!md5").methods, ["none", "scram-sha-256"]);
    assert.deepEqual(requirements("channel_binding=require&ssl_min_protocol_version=tlsv1.3"), {
      methods: undefined,
      bindsChannel: true,
      minTls: "TLSv1.3",
    });
    assert.deepEqual(
      requirements("gssencmode=prefer&sslcertmode=allow&channel_binding=prefer"),
      usual.requirements,
    );
  });

  test("the authorities of the system are trusted for the server's own name only", () => {
    const { sslMode, parameters } = read(`postgresql://${LOGIN}@db.example/?sslrootcert=system`);
    assert.deepEqual([sslMode, parameters], ["verify-full", {}]);
  });

  test("an authority of one's own is asked for", () => {
    assert.equal(read(`postgresql://${LOGIN}@db.example/`, { tls_ca: "PEM" }).sslMode, "verify-full");
  });

  for (const [url, reason] of [
    ["", /^connection_url cannot be empty$/],
    ["mysql://u:CANARY@h/", /^connection_url: expected postgresql:/],
    ["postgres://u:CANARY@x:%zz/", /^connection_url: expected postgresql:/],
    ["postgres://u:CANARY%zz@x/", /^connection_url: a % must be followed/],
    ["postgres://u:CANARY@h:99999/", /^connection_url: the port must be/],
    ["host=a,b port=1,2,3 password=CANARY", /^connection_url: expected one port, or one for each host$/],
    [
      "postgres://u:CANARY@a,b/?target_session_attrs=standby",
      /^connection_url: target_session_attrs must be/,
    ],
    ["postgres://u:CANARY@h/?connect_timeout=5s", /^connection_url: connect_timeout must be a number/],
    ["postgres://u:CANARY@h/?sslmode=maybe", /^connection_url: sslmode must be one of/],
    ["postgres://u:CANARY@h/?sslrootcert=/etc/passwd", /^connection_url: sslrootcert refers to a file/],
    [
      "postgres://u:CANARY@h/?sslrootcert=system&sslmode=require",
      /^connection_url: sslrootcert=system requires/,
    ],
    ["postgres://u:CANARY@h/?require_auth=scram", /^connection_url: require_auth: expected some of/],
    ["postgres://u:CANARY@h/?require_auth=gss", /^connection_url: require_auth: Coffer supports/],
    [
      "postgres://u:CANARY@h/?requirepeer=postgres",
      /^connection_url: requirepeer=postgres is not supported by Coffer/,
    ],
    [
      "postgres://u:CANARY@h/?gssencmode=require",
      /^connection_url: gssencmode=require is not supported by Coffer/,
    ],
    ["postgres://u:CANARY@h/?channel_binding=yes", /^connection_url: channel_binding must be/],
    [
      "postgres://u:CANARY@h/?ssl_min_protocol_version=1.3",
      /^connection_url: ssl_min_protocol_version must be/,
    ],
    ["postgres://u:x{{password}}@h/", /^connection_url: \{\{password\}\} must be the whole password$/],
    ["host=h password='CANARY", /^connection_url: expected postgresql:/],
  ] as const) {
    test(`refused: ${url}`, () => assert.throws(() => read(url), { message: reason }));
  }

  test("a name cannot bring a template with it", () => {
    assert.throws(
      () => read(`postgresql://${LOGIN}@h/`, { username: "{{password}}" }),
      /cannot contain the template/,
    );
  });
});

describe("MySQL", () => {
  const read = (connection_url: string, more = {}) =>
    readMysql({ connection_url, username: "a nn", ...more });
  const place = { host: "db.example", port: 3306 };

  for (const [url, expected] of [
    [`${LOGIN}@tcp(db.example:3306)/`, { ...ann, place, database: "", tls: "off" }],
    [`${LOGIN}@tcp(db.example)/app?tls=true&timeout=5s`, { ...ann, place, database: "app", tls: "on" }],
    [
      "bob:p@:w@tcp([::1]:1)/",
      { username: "bob", password: "p@:w", place: { host: "::1", port: 1 }, database: "", tls: "off" },
    ],
    [`${LOGIN}@unix(/run/my.sock)/`, { ...ann, place: { path: "/run/my.sock" }, database: "", tls: "off" }],
  ] as const) {
    test(url, () => assert.deepEqual(read(url), { ...expected, sendsClearPassword: false }));
  }

  test("the other spellings of Go's driver are accepted", () => {
    const modes = ["0", "False", "1", "TRUE", "Skip-Verify"].map(
      (word) => read(`${LOGIN}@tcp(h)/?tls=${word}`).tls,
    );
    assert.deepEqual(modes, ["off", "off", "on", "on", "unverified"]);
    assert.deepEqual(read(`${LOGIN}@tcp(::1)/`).place, { host: "::1", port: 3306 });
    assert.deepEqual(read(`${LOGIN}@unix/`).place, { path: "/tmp/mysql.sock" });
  });

  test("an @ in a system variable is not the end of a password", () => {
    const url = `${LOGIN}@tcp(h)/?sql_mode=@@global.sql_mode`;
    assert.deepEqual([read(url).variables, hasPassword(url)], [[["sql_mode", "@@global.sql_mode"]], false]);
  });

  test("a password in clear is allowed in the words of Go's driver", () => {
    assert.equal(read(`${LOGIN}@tcp(h)/?allowCleartextPasswords=1`).sendsClearPassword, true);
    assert.equal(read(`${LOGIN}@tcp(h)/?allowCleartextPasswords=false`).sendsClearPassword, false);
  });

  for (const [url, reason] of [
    ["u:CANARY@tcp(h:3306)", /^connection_url: expected \{\{username\}\}/],
    ["u:CANARY@tcp(h:x)/", /^connection_url: expected \{\{username\}\}/],
    ["u:CANARY@udp(h:1)/", /^connection_url: expected tcp\(host:port\)/],
    ["u:CANARY@tcp(h:1)/?tls=own", /^connection_url: tls must be/],
    ["u:CANARY@tcp(h:1)/?allowNativePasswords=false", /^connection_url: allowNativePasswords cannot be/],
    ["u:CANARY@tcp(h:1)/?serverPubKey=own", /^connection_url: serverPubKey is not supported by Coffer/],
  ] as const) {
    test(`refused: ${url}`, () => assert.throws(() => read(url), { message: reason }));
  }
});

test("a % that begins no escape is refused as such, whatever the database", () => {
  const details = { username: "ann", private_key: "key" };
  for (const [plugin, connection_url] of [
    ["redis", "redis://ann:50%CANARY@db.example:6379"],
    ["snowflake", "acme.snowflakecomputing.com/50%CANARY"],
    ["mongodb", "mongodb://ann:50%CANARY@db.example:27017"],
    ["mssql", "sqlserver://ann:50%CANARY@db.example:1433"],
  ] as const) {
    const read = () => pluginOf(`${plugin}-database-plugin`).settingsOf({ ...details, connection_url });
    assert.throws(
      read,
      { message: "connection_url: a % in name or password must be written as %25" },
      plugin,
    );
  }
});

test("a password in an address is not shown", () => {
  for (const [address, shown] of [
    [`postgresql://${LOGIN}@h/x`, `postgresql://${LOGIN}@h/x`],
    ["postgresql://u:p:w@h/x", "postgresql://u:xxxxx@h/x"],
    ["u:p@:w@tcp(h:1)/", "u:xxxxx@tcp(h:1)/"],
    ["host=h password='p w' user=u", "host=h password=xxxxx user=u"],
    ["host=h password={{password}}", "host=h password={{password}}"],
  ] as const) {
    assert.equal(withoutPassword(address), shown);
    assert.equal(hasPassword(address), address !== shown);
  }
});
