// A stored secret goes to no server that it was not given for: anyone who may change an address would learn it.
import assert from "node:assert/strict";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { bodyFields, type Declared, declaredBy, stage } from "./engine-stage.ts";
import type { EngineCase, EngineSubject } from "./engine-subject.ts";

const ADDRESS = /(^|_)(address|hosts?|hostname|ur[il]s?|endpoint)$/;
const SECRET = "only-for-the-first-server";

export function secretCases(subject: EngineSubject): EngineCase[] {
  return [
    { name: "a stored secret stays with the server that it was given for", check: () => stays(subject) },
  ];
}

async function stays(subject: EngineSubject): Promise<void> {
  const faults: string[] = [];
  for (const declared of declaredBy(subject).filter(({ operation }) => operation === "update")) {
    const { path } = declared;
    const fields = bodyFields(path).map((name) => ({ name, ...(path.fields[name] as Field<unknown>) }));
    const current = fields.filter(({ currentName, isIgnored }) => !currentName && !isIgnored);
    for (const { name: secret } of current.filter(({ sensitive }) => sensitive))
      for (const { name: address } of current.filter(({ name }) => ADDRESS.test(name)))
        if (await follows(subject, declared, { secret, address }))
          faults.push(`${path.pattern}: ${secret} follows ${address}`);
  }
  assert.deepEqual(faults, []);
}

/** Whether the secret is still stored after its server has become another one. */
async function follows(
  subject: EngineSubject,
  { path, request }: Declared,
  { secret, address }: { readonly secret: string; readonly address: string },
): Promise<boolean> {
  const core = await stage(subject);
  const own = { ...request.body, ...subject.settings?.[path.pattern] } as Record<string, unknown>;
  const first = own[address];
  if (typeof first !== "string") return false;
  const given = await core.request({ ...request, body: { ...own, [secret]: SECRET } });
  if (given.status >= 300 || !isStored(core)) return false;
  const other = first.replace(/^([a-z+]+:\/\/)?[^/:]+/, "$1elsewhere.example");
  const moved = await core.request({ ...request, body: { [address]: other } });
  return moved.status < 300 && isStored(core);
}

function isStored({ store, thread }: TestCore): boolean {
  return store.allKeys("").some((key) => {
    const stored = store.get(key);
    const plain = stored && thread.barrier.tryDecrypt(key, stored.value);
    return plain !== undefined && Buffer.from(plain).includes(SECRET);
  });
}
