// Bad input is the client's fault and is told so, without repeating it (CVE-2025-4166, CVE-2025-52893).
import assert from "node:assert/strict";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { bodyFields, type Declared, declaredBy, stage } from "./engine-stage.ts";
import type { EngineCase, EngineSubject } from "./engine-subject.ts";

const CANARY = "CANARY-7b1f";
const raw = (text: string) => new RawJson(utf8(text));

/** One of each JSON type, and the edges of each. */
const VALUES: readonly unknown[] = [
  CANARY,
  "",
  { [CANARY]: CANARY },
  {},
  [{ [CANARY]: CANARY }],
  [[CANARY]],
  [],
  null,
  true,
  -1,
  0.5,
  Number.MAX_SAFE_INTEGER,
  raw("1e400"),
  raw("9223372036854775808"),
  "9".repeat(400),
  `${CANARY}\u0000`,
  raw(`${"[".repeat(200)}"${CANARY}"${"]".repeat(200)}`),
];

export function inputCases(subject: EngineSubject): EngineCase[] {
  return [
    { name: "without parameters nothing is the server's fault", check: () => withoutParameters(subject) },
    { name: "parameters of a wrong type are refused, unrepeated", check: () => withWrongTypes(subject) },
    {
      name: "unknown parameters break nothing, and their values are not repeated",
      check: () => withUnknown(subject),
    },
  ];
}

async function withoutParameters(subject: EngineSubject): Promise<void> {
  for (const declared of declaredBy(subject)) {
    const core = await stage(subject);
    const { method, path } = declared.request;
    evaluate(declared, await core.request({ method, path, body: {} }));
  }
}

async function withWrongTypes(subject: EngineSubject): Promise<void> {
  const tried = new Map<string, Set<unknown>>();
  for (const declared of declaredBy(subject)) {
    if (declared.path.takesAnyParameter) continue;
    // A core for each operation: it finds all that it names, and what others made in hundreds does not slow it down.
    const core = await stage(subject);
    // Paths share fields, such as the settings that all new certificates have.
    const known = tried.getOrInsertComputed(declared.operation, () => new Set());
    for (const field of bodyFields(declared.path)) {
      if (known.has(declared.path.fields[field])) continue;
      known.add(declared.path.fields[field]);
      for (const value of VALUES) {
        const body = { ...declared.request.body, [field]: value };
        evaluate(declared, await core.request({ ...declared.request, body }), field);
      }
    }
  }
}

async function withUnknown(subject: EngineSubject): Promise<void> {
  const core = await stage(subject);
  for (const declared of declaredBy(subject)) {
    const unknown = { nobody_knows_this: CANARY, __proto__x: { a: CANARY } };
    evaluate(
      declared,
      await core.request({ ...declared.request, body: { ...declared.request.body, ...unknown } }),
    );
  }
}

function evaluate({ title }: Declared, response: TestResponse, field = ""): void {
  const what = `${title} ${field}`;
  // Terraform looks for 500 where the role of an accessor is gone.
  const isGone = response.status === 500 && /^role "[^"]*" does not exist$/.test(response.errors[0] ?? "");
  assert.ok(response.status < 500 || isGone, `${what}: ${response.status}, ${String(response.thrown)}`);
  const said = JSON.stringify([response.errors, response.warnings]);
  assert.ok(!said.includes(CANARY), `${what} repeats a value: ${said}`);
}
