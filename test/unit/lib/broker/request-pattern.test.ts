import assert from "node:assert/strict";
import { describe, it } from "node:test";
import {
  allowsEveryReading,
  allowsRequest,
  deniesSomeReading,
  matchesHost,
  namesRequest,
  pathProblem,
  pathToCheck,
} from "#lib/broker/request-pattern.ts";

const asks = (method: string, path: string) => ({ method, path });

describe("rules for requests to a web API", () => {
  const rules = { methods: ["GET", "POST"], paths: ["/user", "/repos/*/issues", "/search/*"] };

  it("allow what they name", () => {
    for (const path of ["/user", "/repos/coffer/issues", "/search/", "/search/code/all"])
      assert.ok(allowsRequest(rules, asks("GET", path)), path);
    assert.ok(allowsRequest(rules, asks("HEAD", "/user")));
    assert.ok(allowsRequest({ methods: [], paths: [] }, asks("DELETE", "/any/thing")));
  });

  it("reject all else", () => {
    assert.ok(!allowsRequest(rules, asks("DELETE", "/user")));
    for (const path of ["/users", "/user/keys", "/repos/a/b/issues", "/search", "/User"])
      assert.ok(!allowsRequest(rules, asks("GET", path)), path);
  });

  it("count only a path that all servers read as allowed", () => {
    for (const path of [
      "/search/../user/keys",
      "/search/%2e%2e/keys",
      "/search/..%2fkeys",
      "/search/%252e./keys",
    ])
      assert.ok(!allowsRequest(rules, asks("GET", path)), path);
    assert.ok(!allowsRequest(rules, asks("GET", "/repos/a%2fb/issues")), "two parts for some servers");
    assert.ok(allowsRequest(rules, asks("GET", "/search/@scope%2fname")), "as npm sends it");
  });

  it("ask a user when any server may read the path as named", () => {
    const approve = ["POST /repos/*/merges", "/keys"];
    for (const path of [
      "/repos/a/merges",
      "/repos/a/merges/",
      "/repos//a/merges",
      "/repos/a/%6derges",
      "/Repos/a%2Fmerges",
    ])
      assert.ok(namesRequest(approve, asks("POST", path)), path);
    assert.ok(namesRequest(approve, asks("DELETE", "/keys")));
    assert.ok(!namesRequest(approve, asks("GET", "/repos/a/merges")));
  });
});

it("a path is plain unless it may lead elsewhere", () => {
  for (const path of ["/", "/a/b.c", "/a%20b", "/a//b", "/..a/...", "/caf%C3%A9", "/100%"])
    assert.equal(pathProblem(path), undefined, path);
  for (const path of ["/a/..", "/a/./b", "/a/%2E%2e/b", "/a\\b", "/a%5cb", "/a%00", "/a/..;/b", "*"])
    assert.ok(pathProblem(path), path);
});

it("hosts are named with subdomains and ports", () => {
  const at = (host: string, port = 443) => ({ host, port });
  assert.ok(matchesHost("API.example.com", at("api.example.com")));
  assert.ok(matchesHost("*.example.com", at("a.b.example.com")));
  assert.ok(matchesHost("api.example.com:8443", at("api.example.com", 8443)));
  assert.ok(!matchesHost("*.example.com", at("example.com")));
  assert.ok(!matchesHost("*.example.com", at("badexample.com")));
  assert.ok(!matchesHost("api.example.com", at("api.example.com", 8443)));
});

it("an approval rule covers every spelling that some server routes to it", () => {
  const suffixes = [
    "#x",
    ";x",
    ";v=1/more",
    "%3Bx",
    "%23x",
    "%3Fx",
    ".json",
    ".json;x",
    "/;x",
    "%20",
    ".",
    "//",
  ];
  const paths = [
    ...suffixes.map((end) => `/orders/7/refund${end}`),
    "/orders;a/7/;b/refund",
    "/orders/.../refund",
  ];
  for (const path of paths) assert.ok(namesRequest(["POST /orders/*/refund"], asks("POST", path)), path);
  assert.ok(!namesRequest(["POST /orders/*/refund"], asks("POST", "/orders/7/refunds")));
  assert.ok(namesRequest(["GET /keys"], asks("HEAD", "/keys")));
});

it("a delimiter cannot cut an allowed path down to another one", () => {
  const rules = { methods: [], paths: ["/repos/*/labels", "/cars;color=red"] };
  for (const part of ["site#", "site?", "site%23", "site%3f", "site;", ";x"])
    assert.ok(!allowsRequest(rules, asks("DELETE", `/repos/${part}/labels`)), part);
  assert.ok(allowsRequest(rules, asks("GET", "/cars;color=red")));
});

it("length and nested encoding of a path are limited", () => {
  assert.match(pathProblem(`/${"a".repeat(8192)}`) ?? "", /longer than 8192/);
  assert.match(pathProblem("/%2525252541") ?? "", /more than 4 times/);
  assert.equal(pathProblem("/%25252541"), undefined);
});

describe("a path whose first segment URL parsers take for a host", () => {
  for (const path of ["//x/orders/7/refund", "///x:1/orders/7/refund;a", "/%2Fx/orders/7/refund"]) {
    it(`${path} needs approval`, () => assert.ok(namesRequest(["/orders/*/refund"], asks("POST", path))));
    it(`${path} matches a denied path`, () => assert.ok(deniesSomeReading(["/orders*"], path)));
  }

  it("must match a service's paths without that segment", () => {
    assert.ok(!allowsRequest({ methods: [], paths: ["/*/a/*"] }, asks("GET", "//a/a/admin")));
  });

  it("must match a policy's paths without that segment", () => {
    assert.ok(!allowsEveryReading(["*/public/*"], "//public/admin"));
  });
});

it("bytes that are not UTF-8 cause no exceptions, which would stall the thread", (t) => {
  const decode = t.mock.method(globalThis, "decodeURIComponent");
  allowsEveryReading(["/öß/%ff%ff/%c0%80/%ed%a0%80/%f4%90%80%80/%c3%a9%c3"], "/a");
  assert.equal(decode.mock.callCount(), 0);
});

it("UTF-8 sequences of every length are decoded", () => {
  const path = "/é\u0800€\ud7ff\ufffd😀\u{10ffff}";
  assert.ok(allowsRequest({ methods: [], paths: [path] }, asks("GET", encodeURI(path))));
});

describe("encoded slashes", () => {
  const approve = ["POST /projects/*/merge"];
  for (const path of ["/projects/a%252Fb%2Fmerge", "/projects;a%2Fb/7%2Fmerge", "/projects/a%2Fb/%256Derge"])
    it(`${path} needs approval`, () => assert.ok(namesRequest(approve, asks("POST", path))));

  for (const path of ["/projects;a%2Fb/7%2Fmerge", "//a%2Fb/projects/7%2Fmerge"])
    it(`${path} matches a denied path`, () => assert.ok(deniesSomeReading(["/projects/7/*"], path)));

  it("are not denied on another route", () =>
    assert.ok(!deniesSomeReading(["/projects/7/*"], "/projects/a%2Fb/notes")));

  it("need no approval on another route", () =>
    assert.ok(!namesRequest(approve, asks("POST", "/projects/a%2Fb/notes"))));
});

describe("mixed delimiters", () => {
  const approve = ["POST /projects/*/merge"];
  const forms = [";", "%3B", "%3F", "%23", "%253B", "%253F"];
  const paths = forms.flatMap((first) =>
    forms.filter((last) => last !== first).map((last) => `/projects/7${first}/merge${last}x/y`),
  );

  it("need approval", () =>
    assert.deepEqual(
      paths.filter((path) => !namesRequest(approve, asks("POST", path))),
      [],
    ));

  it("match a denied path", () =>
    assert.deepEqual(
      paths.filter((path) => !deniesSomeReading(["*/merge"], path)),
      [],
    ));

  it("are not allowed by rules that cover only some interpretations", () => {
    const rules = { methods: [], paths: ["/p/7", "/p/*/*/safe"] };
    assert.ok(!allowsRequest(rules, asks("POST", "/p/7%3B/merge;/safe")));
  });

  it("are allowed below a prefix", () => {
    const path = "/bucket/why%3F%231.txt";
    assert.ok(allowsRequest({ methods: [], paths: ["/bucket/*"] }, asks("PUT", path)));
    assert.ok(allowsEveryReading(["/bucket/*"], path));
  });

  it("do not include a repeated delimiter", () =>
    assert.ok(!namesRequest(approve, asks("POST", "/projects/7/notes/a%3Bb%3bc"))));
});

describe("a rule with one spelling of a route", () => {
  const spellings = [
    ["/messages.json", "/messages"],
    ["/messages.json", "/messages.xml"],
    ["/messages.XML*", "/messages.json"],
    ["/messages.*", "/messages"],
    ["/messages.json", "/messages/.json"],
    ["/messages", "/messages/.json"],
    ["/messages/.json", "/messages.json"],
    ["/@acme%2Fpkg", "/@acme/pkg"],
    ["/orders/*/refund*", "/orders/7/refund"],
    ["/*/refund", "/orders/refund"],
    ["/orders/{id}/refund", "/orders/7/refund"],
    ["/orders/:order-id/refund", "/orders/7/refund"],
    ["/orders/{{id}}/refund", "/orders/7/refund"],
    [`/orders/\${id}/refund`, "/orders/7/refund"],
    ["/orders/<int:id>", "/orders/7"],
    ["/orders/:id/refund*", "/orders/7/refunds"],
    ["/v{n}/jobs/{name}:cancel", "/v1/jobs/a:cancel"],
    ["POST /orders/{id}.json", "/orders/7"],
    ["/orders;action=refund", "/orders;x=1;action=refund"],
    ["/export?all=1", "/export"],
  ] as const;
  for (const [rule, path] of spellings) {
    it(`${rule} requires approval for ${path}`, () => assert.ok(namesRequest([rule], asks("POST", path))));
    it(`${rule} denies ${path}`, () => assert.ok(deniesSomeReading([rule], path)));
  }

  it("does not deny other routes below a wildcard segment", () =>
    assert.ok(!deniesSomeReading(["/orders/*/refund*"], "/orders/7/items")));

  for (const [rule, path] of [
    ["/orders/{id}", "/orders/7/items"],
    ["/jobs/{name}:cancel", "/jobs/a:start"],
    ["/users/%7Bid%7D", "/users/7"],
    ["POST /orders", "/orders"],
  ] as const)
    it(`${rule} does not deny GET ${path}`, () => assert.ok(!deniesSomeReading([rule], path, "GET")));

  it("keeps a suffix that is not a format", () =>
    assert.ok(!namesRequest(["/chat.delete"], asks("POST", "/chat.update"))));

  it("finds the format after a wildcard segment", () =>
    assert.ok(namesRequest(["/users/*/.json"], asks("POST", "/users/7.json"))));

  it("keeps a suffix that is the whole name", () =>
    assert.ok(!deniesSomeReading(["*.json", "*/.json"], "/files/")));
});

it("searches for a long text after a path parameter without the quadratic native search", (t) => {
  const suffix = `b${"a".repeat(300)}`;
  const includes = t.mock.method(String.prototype, "includes");
  assert.ok(deniesSomeReading([`/{id}${suffix}*`], `/7${suffix}/x`));
  assert.ok(includes.mock.calls.every((call) => call.arguments[0] !== suffix));
});

describe("many rules", () => {
  const rules = (rule: (at: number) => string) => Array.from({ length: 1000 }, (_, at) => rule(at));
  const routes = rules((at) => `/{id}ab${at}%2541*`);
  const texts = rules((at) => `*ab${at}*`);
  const long = `/${"a".repeat(8100)}%2541.b.c`;

  it("are rejected by name with a path that is too costly to match", () => {
    assert.throws(() => namesRequest(routes, asks("POST", long)), /approve rules exceeds the limit/);
    assert.throws(() => allowsEveryReading(texts, long), /allowed_parameters exceeds the limit/);
    for (const denied of [routes, texts])
      assert.throws(() => deniesSomeReading(denied, long), /denied_parameters exceeds the limit/);
  });

  it("are matched against an ordinary path", () => {
    const path = `/${"a".repeat(200)}.json`;
    assert.deepEqual(
      [
        namesRequest(routes, asks("POST", path)),
        allowsEveryReading(texts, path),
        deniesSomeReading(texts, path),
      ],
      [false, false, false],
    );
  });
});

it("a %uXXXX escape is rejected, except in an S3 key without rules", () => {
  for (const path of ["/orders/7/%u0072efund", "/orders/%U002e%U002E/admin", "/%25u0072efund"])
    assert.match(pathProblem(path) ?? "", /%uXXXX/, path);
  assert.equal(pathProblem("/100%25usable"), undefined);
  assert.equal(pathProblem(pathToCheck({ place: "aws", paths: [], approve: [] }, "/a%25u0041")), undefined);
});

it("letters that fold to ASCII do not avoid a rule", () => {
  for (const path of ["/%C5%BFkip", "/sk%C4%B1p", "/sk%C4%B0p", "/s%E2%84%AAip", "/\xc5\xbfkip"])
    assert.deepEqual(
      [namesRequest(["/skip"], asks("POST", path)), deniesSomeReading(["/skip*"], path)],
      [true, true],
      path,
    );
});

it("an S3 key may contain text that looks like an escape, unless a rule depends on the path", () => {
  for (const key of ["a%5Cb", "a%0Ab", "a%255Cb", "%2E%2E", "%2525252541"]) {
    const problem = (paths: string[]): string | undefined =>
      pathProblem(pathToCheck({ place: "aws", paths, approve: [] }, `/bucket/${encodeURIComponent(key)}`));
    assert.equal(problem([]), undefined, key);
    assert.notEqual(problem(["/bucket/*"]), undefined, key);
  }
});
