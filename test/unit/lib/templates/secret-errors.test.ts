// Once a template has read a secret, its errors contain only constants and text of its source.

import assert from "node:assert/strict";
import { test } from "node:test";
import { renderData } from "#lib/templates/data-template.ts";
import { FUNCTION_NAMES } from "#lib/templates/functions/all.ts";
import { CERTIFICATE_FUNCTIONS, KEY_STORE_FUNCTIONS } from "#lib/templates/functions/certificates.ts";
import { SPRIG_CLOCK } from "#lib/templates/functions/sprig/clock.ts";
import { SPRIG_RANDOM } from "#lib/templates/functions/sprig/random.ts";
import type { TemplatePorts } from "#lib/templates/ports.ts";
import { Template } from "#lib/templates/template.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { firstSeed } from "#test/seeds.ts";
import { secretResponse } from "#test/templates/fake-responses.ts";

const OMITTED = " (details are omitted because they could contain a secret)";

function portsHolding(secret: string): TemplatePorts {
  const missing = (path: string): never => {
    throw Object.assign(new Error(`cannot open ${path}`), { code: "ENOENT" });
  };
  return {
    vaultResponse: () => secretResponse(JSON.stringify({ value: secret })),
    environmentVariable: (name) => (name === "VALUE" ? secret : undefined),
    files: { read: (path) => (path === "value" ? Buffer.from(secret) : missing(path)), write: missing },
    nowMs: () => 0,
  };
}

function errorOf(run: () => unknown): string {
  try {
    run();
    return "";
  } catch (error) {
    return (error as Error).message;
  }
}

const SOURCES = ['(secret "kv/db").Data.value', 'env "VALUE"', 'file "value"'];

const agentError = (action: string, secret: string, source = SOURCES[0]): string =>
  errorOf(() => new Template(`{{ $s := ${source} }}{{ ${action} }}`).render(portsHolding(secret)));

const operatorError = (action: string, secret: string): string =>
  errorOf(() =>
    renderData(`{{ $s := .value }}{{ ${action} }}`, JSON.stringify({ value: secret }), { name: "a" }),
  );

const random = seededRandom(firstSeed("FUZZ_SEED"));
const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
/** No message or template contains three of these letters or digits in a row. */
const drawn = (alphabet: string, length: number): string =>
  Array.from({ length }, () => pick([...alphabet])).join("");
const PART = /[qzj]{3}|[389]{3}/i;
const SHAPES = ["@", "@", "[`@", "a: *@", "a: !!@ b", "{@", "http://u:@%zx/", "1 || @!", "@\u200b", '"@\n'];

/** A secret, and an expression that computes an argument from it. */
function secretArguments(prefix: string): (readonly [secret: string, argument: string])[] {
  const text = (): string => pick(SHAPES).replace("@", drawn("QZJ", 6));
  const parsed = `(${prefix}fromJson $s)`;
  return [
    [text(), "$s"],
    [btoa(drawn("QZJ", 6)), `(${prefix}b64dec $s)`],
    [pick(["", "-"]) + drawn("389", 3), `(${prefix}atoi $s)`],
    [`${drawn("389", 3)}.5`, parsed],
    [JSON.stringify([text()]), parsed],
    [JSON.stringify({ [text()]: text() }), parsed],
  ];
}

function checkCalls(names: Iterable<string>, prefix: string, run: typeof operatorError): void {
  const others = ['"a"', '"a"', "1", `(${prefix}list 1)`, `(${prefix}dict)`];
  let omitted = 0;
  for (const name of names) {
    // These are slow by design, and accept any string.
    const isSlow = /bcrypt|htpasswd/.test(name);
    for (let count = 1; count <= 6; count++) {
      if (run(`${name}${" nil".repeat(count)}`, "").includes("wrong number of args")) continue;
      for (let position = 0; position < count; position++) {
        for (const [secret, argument] of secretArguments(prefix).slice(isSlow ? 1 : 0)) {
          for (const other of [() => '"a"', () => pick(others), () => argument].slice(0, isSlow ? 1 : 3)) {
            const given = Array.from({ length: count }, (_, at) => (at === position ? argument : other()));
            const action = `${name} ${given.join(" ")}`;
            const reason = run(action, secret).replace(/^execute: template: \w*:\d+:\d+/, "");
            assert.doesNotMatch(reason, PART, `${action} with ${secret}: ${reason}`);
            if (reason.endsWith(OMITTED)) omitted++;
          }
        }
      }
    }
  }
  assert.ok(omitted > 100, "too few calls reached a function");
}

test("no agent function reveals a secret in an error, in any argument position", () => {
  const names = [...FUNCTION_NAMES, "scratch.MapSet", "scratch.MapValues"];
  checkCalls(names, "sprig_", (action, secret) => agentError(action, secret, pick(SOURCES)));
});

test("no operator function reveals a secret in an error, in any argument position", () => {
  const names = new Set([
    ...[...FUNCTION_NAMES].map((name) => name.replace(/^sprig_/, "")),
    ...Object.keys({ ...CERTIFICATE_FUNCTIONS, ...KEY_STORE_FUNCTIONS, ...SPRIG_CLOCK, ...SPRIG_RANDOM }),
    ...["toYaml", "fromYaml"],
  ]);
  const defined = [...names].filter((name) => operatorError(`if false }}{{ ${name} }}{{ end`, "") === "");
  checkCalls(defined, "", operatorError);
});

test("loops, pipes and nested templates reveal no secret in an error", () => {
  for (const action of [
    "range $s }}{{ end",
    'range secret "kv/db" }}{{ end',
    "range $i, $v := sprig_atoi $s }}{{ end",
    "$s | sprig_fail",
    '"a" | printf "%s%s" $s | sprig_fail',
    'define "t" }}{{ sprig_fail . }}{{ end }}{{ executeTemplate "t" $s',
    'define "t" }}{{ sprig_fail . }}{{ end }}{{ template "t" $s',
  ]) {
    const message = agentError(action, "3898");
    assert.ok(message.endsWith(OMITTED) && !message.includes("3898"), message);
  }
});

test("an unexpected error is omitted after a secret was read", () => {
  const nowMs = (): never => {
    throw new TypeError("hunter2");
  };
  const render = (text: string) => () => new Template(text).render({ ...portsHolding("a"), nowMs });
  assert.throws(render('{{ env "VALUE" }}{{ timestamp }}'), /internal error \(details are omitted/);
  assert.throws(render("{{ timestamp }}"), TypeError);
});

test("errors still explain common mistakes after a secret was read", () => {
  for (const [action, reason] of [
    ['sprig_fail "port is missing"', "sprig_fail: port is missing"],
    ['"port is missing" | sprig_fail', "sprig_fail: port is missing"],
    ['mustEnv "PORT"', "required environment variable PORT is empty"],
    ["toUpper $s $s", "wrong number of args for toUpper: want 1 got 2"],
    ["$s.port", "can't evaluate field port in type string"],
    ["eq $s 1", "incompatible types for comparison: string and int"],
    ["sprig_repeat 2000000000 $s", " bytes"],
    ["parseInt $s", `parsing "[redacted]": invalid syntax${OMITTED}`],
    ["parseJSON $s", `invalid JSON${OMITTED}`],
    ["file $s", `file error ENOENT${OMITTED}`],
  ] as const) {
    const message = agentError(action, "hunter2");
    assert.ok(message.endsWith(reason), message);
  }
});

test("errors are complete before a secret was read", () => {
  assert.match(agentError("parseInt $s", "", 'envOrDefault "UNSET" "ten"'), /parsing "ten": invalid syntax$/);
});
