import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { isBcryptPassword } from "#lib/crypto/bcrypt.ts";
import { TemplateError } from "#lib/templates/language/template-error.ts";
import { Template } from "#lib/templates/template.ts";
import { nameOfDependency } from "#lib/templates/vault/dependency.ts";
import { portsWith, secretResponse } from "#test/templates/fake-responses.ts";
import { portsOf, renderText } from "#test/templates/render.ts";

const names = (dependencies: readonly Parameters<typeof nameOfDependency>[0][]): string[] =>
  dependencies.map(nameOfDependency);

describe("a template that reads secrets", () => {
  const text =
    '{{ with secret "kv/db" }}{{ .Data.user }}{{ with secret "kv/log" }}:{{ .Data.level }}{{ end }}{{ end }}';

  test("says what it still needs, each thing once", () => {
    const twice = new Template(`${text}${text}`);
    assert.deepEqual(names(twice.render(portsOf()).missing), ["vault.read(kv/db)"]);
    const responses = { "vault.read(kv/db)": secretResponse('{"user":"ann"}') };
    assert.deepEqual(names(twice.render(portsWith(responses)).missing), ["vault.read(kv/log)"]);
  });

  test("leaves what it read as it was", () => {
    const ports = portsWith({ "vault.read(kv/db)": secretResponse('{"user":"ann"}') });
    const template = new Template(
      '{{ with secret "kv/db" }}{{ .Data.user }}{{ $_ := sprig_set .Data "user" "eve" }}{{ end }}',
    );
    assert.equal(Buffer.from(template.render(ports).output).toString(), "ann");
    assert.equal(Buffer.from(template.render(ports).output).toString(), "ann");
  });

  test("counts up to a secret's number", () => {
    const ports = portsWith({ "vault.read(kv/db)": secretResponse('{"replicas":3}') });
    const template = new Template(
      '{{ with secret "kv/db" }}{{ range loop .Data.replicas }}{{ . }}{{ end }}{{ end }}',
    );
    assert.equal(Buffer.from(template.render(ports).output).toString(), "012");
  });

  test("CVE-2022-38149, GHSA-444v: does not tell in an error what it read, in whatever depth", () => {
    const ports = portsWith({
      "vault.read(kv/db)": secretResponse('{"data":{"list":["hunter2hunter2","a1"]}}'),
    });
    for (const index of [0, 1]) {
      const template = new Template(
        `{{ with secret "kv/db" }}{{ index .Data.data.list ${index} | parseInt }}{{ end }}`,
      );
      assert.throws(() => template.render(ports), /parsing "\[redacted\]": invalid syntax/);
    }
  });
});

describe("a folder as one map", () => {
  const ports = portsWith({
    "vault.list(app/shop)": { kind: "names", names: ["db", "gone", "old/", "web"], folder: "app/data/shop/" },
    "vault.read(app/data/shop/db if it exists)": secretResponse(
      '{"data":{"url":"pg://h?a=b&c","pool":12}}',
      true,
    ),
    "vault.read(app/data/shop/gone if it exists)": { kind: "secret", secret: undefined, isKv2: true },
    "vault.read(app/data/shop/web if it exists)": secretResponse(
      '{"data":{"motto":"it\'s $5\\nonly"}}',
      true,
    ),
  });
  const render = (text: string): string => Buffer.from(new Template(text).render(ports).output).toString();

  test("is strict JSON", () => {
    const json = render('{{ secretFolder "app/shop" | toUnescapedJSONPretty }}');
    assert.deepEqual(JSON.parse(json), {
      db: { url: "pg://h?a=b&c", pool: 12 },
      web: { motto: "it's $5\nonly" },
    });
  });

  test("is YAML and TOML", () => {
    assert.equal(
      render('{{ secretFolder "app/shop" | toYAML }}'),
      "db:\n  pool: 12\n  url: pg://h?a=b&c\nweb:\n  motto: |-\n    it's $5\n    only",
    );
    assert.equal(
      render('{{ secretFolder "app/shop" | toTOML }}'),
      '[db]\n  pool = 12\n  url = "pg://h?a=b&c"\n\n[web]\n  motto = "it\'s $5\\nonly"',
    );
  });

  test("is a .env file", () => {
    assert.equal(
      render('{{ secretFolder "app/shop" | toDotenv }}'),
      "DB_POOL=12\nDB_URL='pg://h?a=b&c'\nWEB_MOTTO=\"it's \\$5\\nonly\"",
    );
  });

  test("rejects two values of one name in a .env file", () => {
    assert.throws(
      () => renderText('{{ sprig_dict "a-b" 1 "a_b" 2 | toDotenv }}'),
      /two values have the name "A_B"/,
    );
  });
});

test("the last line of a YAML text has a break only if it is there", () => {
  const read = (text: string) => renderText(`{{ parseYAML ${JSON.stringify(text)} | toJSON }}`);
  assert.equal(read("- |\n  one\n  two"), '["one\\ntwo"]');
  assert.equal(read("- |\n  one\n  two\n"), '["one\\ntwo\\n"]');
  assert.equal(read("- >\n  one\n  two\n- |\n  x"), '["one two\\n","x"]');
});

describe("a template that would not end", () => {
  const rejected: [what: string, text: string, reason: RegExp][] = [
    ["loops for years", "{{ range loop 1000000000000 }}{{ end }}", /more than \d+ steps/],
    [
      "writes without end",
      '{{ range loop 1000000000 }}{{ sprig_repeat 10000 "x" }}{{ end }}',
      /output is longer/,
    ],
    [
      "calls itself",
      '{{ define "x" }}{{ template "x" }}{{ end }}{{ template "x" }}',
      /maximum template depth/,
    ],
    [
      "runs itself",
      '{{ define "x" }}{{ executeTemplate "x" }}{{ end }}{{ executeTemplate "x" }}',
      /maximum template depth/,
    ],
    [
      "doubles a text",
      '{{ $x := "ab" }}{{ range loop 60 }}{{ $x = print $x $x }}{{ end }}',
      /more than \d+ steps/,
    ],
    ["repeats a text", '{{ sprig_repeat 2000000000 "ab" }}', /longer than \d+ bytes/],
    ["makes a long list", "{{ sprig_until 2000000000 }}", /more than \d+ numbers/],
    [
      "puts a map into itself",
      '{{ $d := sprig_dict }}{{ $_ := sprig_set $d "d" $d }}{{ toJSON $d }}',
      /too deep/,
    ],
    ["opens block after block", "{{ if 1 }}".repeat(100_000), /blocks are nested/],
    ["opens parentheses", `{{ ${"(".repeat(100_000)} }}`, /expression depth/],
  ];
  for (const [what, text, reason] of rejected) {
    test(`is stopped when it ${what}`, () => {
      assert.throws(
        () => renderText(text, { limits: { steps: 200_000, outputBytes: 1_000_000 } }),
        (error: Error) => error instanceof TemplateError && reason.test(error.message),
      );
    });
  }
});

test("a function that the settings deny is an error when it is called", () => {
  const render = (text: string) =>
    new Template(text, { deniedFunctions: ["sprig_*", "env"] }).render(portsOf()).output;
  assert.equal(
    Buffer.from(render('{{ toUpper "a" }}{{ if false }}{{ env "HOME" }}{{ end }}')).toString(),
    "A",
  );
  for (const text of ['{{ env "HOME" }}', '{{ sprig_upper "a" }}'])
    assert.throws(() => render(text), /error calling \w+: function is disabled/);
});

test("denying secret or secrets also denies secretFolder", () => {
  for (const denied of ["secret", "secrets"]) {
    const template = new Template('{{ secretFolder "app" }}', { deniedFunctions: [denied] });
    assert.throws(() => template.render(portsOf()), /secretFolder: function is disabled/);
  }
});

describe("functions of other programs", () => {
  test("are known, and say why they are not supported", () => {
    assert.throws(() => renderText('{{ key "a/b" }}'), /key is not supported: it reads from Consul/);
    assert.equal(renderText('{{ if false }}{{ service "web" }}{{ end }}ok'), "ok");
  });
});

test("accounts of other programs get hashes that stay the same while the agent runs", () => {
  const text = '{{ sprig_htpasswd "ann" "pass" }}\n{{ sprig_htpasswd "eve" "pass" }}';
  const [ann = "", eve = ""] = renderText(text).split("\n");
  assert.equal(renderText(text), `${ann}\n${eve}`);
  assert.notEqual(ann.slice(4), eve.slice(4));
  assert.equal(isBcryptPassword(Buffer.from("pass"), ann.slice(4)), true);
  assert.equal(isBcryptPassword(Buffer.from("other"), ann.slice(4)), false);
});

describe("bytes that are no UTF-8 stay as they are", () => {
  const motto = Buffer.from("Gr\u00fcn \u20ac5", "latin1");
  const cases: [string, string][] = [
    ["trimSpace", ""],
    ["split `,` | join `;`", ""],
    ["trim ` x`", ""],
    ["regexReplaceAll `5` `6`", "6"],
    ["replaceAll `n` `n`", ""],
  ];
  test("in the template's own text, in Windows-1252", () => {
    const text = Buffer.concat([motto, Buffer.from(' {{ "ü" }}')]);
    const { output } = new Template(text).render(portsWith({}));
    assert.deepEqual(Buffer.from(output), Buffer.concat([motto, Buffer.from(" ü")]));
  });
  for (const [pipeline, last] of cases) {
    test(`after ${pipeline}`, () => {
      const text = `{{ base64Decode "${motto.toString("base64")}" | ${pipeline} }}`;
      const { output } = new Template(text).render(portsWith({}));
      const expected = last === "" ? motto : Buffer.concat([motto.subarray(0, -1), Buffer.from(last)]);
      assert.deepEqual(Buffer.from(output), expected);
    });
  }
});

test("a secret's numbers have Go's methods, and months are numbers with names", () => {
  const data = '{"port":5432,"ratio":3.898,"at":"2024-03-05"}';
  const ports = portsWith({ "vault.read(kv/db)": secretResponse(data) });
  const render = (action: string): string => {
    const start = '{{ with (secret "kv/db").Data }}{{ $t := sprig_toDate "2006-01-02" .at }}';
    return Buffer.from(new Template(`${start}{{ ${action} }}{{ end }}`).render(ports).output).toString();
  };
  for (const [action, expected] of [
    [".port.Int64 | add 1", "5433"],
    ["gt .port.Int64 1024", "true"],
    [".port.String | base64Encode", "NTQzMg=="],
    ['printf "%.1f" .ratio.Float64', "3.9"],
    ['printf "%02d %s %v" $t.Month $t.Month $t.Weekday', "03 March Tuesday"],
    ["$t.Month.String | toUpper", "MARCH"],
    ["sprig_int $t.Month", "3"],
    ["eq $t.Weekday 2", "true"],
  ] as const)
    assert.equal(render(action), expected, action);
  assert.throws(
    () => render(".ratio.Int64"),
    /Int64: strconv.ParseInt: parsing "\[redacted\]": invalid syntax$/,
  );
});

describe("a field without a value", () => {
  const ports = portsWith({ "vault.read(kv/db)": secretResponse('{"user":"ann","none":null}') });
  const render = (body: string, errorOnMissingKey?: boolean): string => {
    const template = new Template(`{{ with secret "kv/db" }}${body}{{ end }}`, { errorOnMissingKey });
    return Buffer.from(template.render(ports).output).toString();
  };

  for (const action of [
    ".Data.typo",
    ".Data.none",
    'index .Data "typo"',
    'printf "%s" .Data.typo',
    ".Data.typo | urlquery",
    ".Data.typo | sprig_toString",
    ".Data.typo | toJSON",
    "toYAML .Data.typo",
    'index .Data "db-typo" | toJSON',
    "$p := .Data.typo }}{{ if .Data.none }}{{ end }}{{ $p | toJSON",
    ".Data.typo | sprig_quote",
  ])
    test(`cannot be printed by ${action}`, () => {
      assert.throws(() => render(`{{ ${action} }}`), /no value to print/);
    });

  test("is encoded if it is null", () => {
    assert.equal(render("{{ .Data.none | toJSON }}"), "null");
  });

  test("is encoded if it is null, after another was missing", () => {
    assert.equal(render("{{ $p := .Data.none }}{{ if .Data.typo }}{{ end }}{{ $p | toJSON }}"), "null");
    assert.equal(render('{{ if .Data.typo }}{{ end }}{{ index .Data "none" | toJSON }}'), "null");
  });

  test("can be tested and replaced", () => {
    assert.equal(
      render('{{ or .Data.typo "a" }}{{ if .Data.typo }}b{{ end }}{{ .Data.none | sprig_default "c" }}'),
      "ac",
    );
  });

  test("is empty in a loop over all fields", () => {
    assert.equal(render("{{ range $k, $v := .Data }}{{ $k }}={{ $v }};{{ end }}"), "none=;user=ann;");
  });

  test("is printed as in Go with error_on_missing_key = false", () => {
    assert.equal(render("{{ .Data.typo }}", false), "<no value>");
  });
});
