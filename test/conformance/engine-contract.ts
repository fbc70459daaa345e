// Rules that hold for every secrets engine and auth method. Each engine runs it with its own subject.
import { test } from "node:test";
import { accessCases } from "./engine/access-cases.ts";
import type { EngineCase, EngineSubject } from "./engine/engine-subject.ts";
import { formCases } from "./engine/form-cases.ts";
import { inputCases } from "./engine/input-cases.ts";
import { readBackCases } from "./engine/read-back-cases.ts";
import { recordCases } from "./engine/record-cases.ts";
import { recoverCases } from "./engine/recover-cases.ts";
import { secretCases } from "./engine/secret-cases.ts";
import { writeCases } from "./engine/write-cases.ts";

export function engineCasesFor(subject: EngineSubject): EngineCase[] {
  return [
    inputCases,
    writeCases,
    readBackCases,
    recordCases,
    accessCases,
    secretCases,
    recoverCases,
    formCases,
  ].flatMap((cases) => cases(subject));
}

export function runEngineContract(subject: EngineSubject): void {
  for (const { name, check } of engineCasesFor(subject)) test(`${subject.name}: ${name}`, check);
}
