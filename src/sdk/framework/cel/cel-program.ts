// Common Expression Language (CEL) programs, as OpenBao uses them for roles: named expressions evaluated in
// order, then a final one that yields a message, a rejection string or false.
import { setImmediate } from "node:timers/promises";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { object } from "#sdk/logical/fields/collections.ts";
import { timeSlices } from "../time-slices.ts";
import type { CelEnvironment, Message } from "./evaluator.ts";

export interface CelProgram {
  readonly variables: readonly { readonly name: string; readonly expression: string }[];
  readonly expression: string;
}

export const programField = {
  cel_program: object(
    'The CEL program: "expression", and optional "variables", a list of {"name", "expression"} ' +
      "evaluated before it.",
  ),
};

/** Total across all expressions. */
const MAX_CHARACTERS = 65_536;
/** Per expression, since parsing cannot be interrupted. Stored programs are not checked. */
const MAX_TOKENS = 10_000;
/** A comment, raw string, string, word or symbol. Unclosed strings match to the end, without backtracking. */
const TOKEN = /\/\/.*|b?r("""|'''|"|')[\s\S]*?(?:\1|$)|("""|'''|"|')(?:\\[\s\S]|[\s\S])*?(?:\2|$)|\w+|\S/gi;
const NAME = /^[A-Za-z_]\w*$/;

/** @throws VaultError invalid_request, naming the part that is wrong */
export async function checkedProgram(given: JsonObject | undefined): Promise<CelProgram> {
  if (given === undefined) throwInvalid("missing required field 'cel_program'");
  const { variables = [], expression } = given;
  if (typeof expression !== "string" || expression.trim() === "")
    throwInvalid("cel_program.expression cannot be empty");
  const program = { variables: variablesOf(variables ?? []), expression };
  const length = partsOf(program).reduce((sum, part) => sum + part.expression.length, 0);
  if (length > MAX_CHARACTERS) throwInvalid(`cel_program is longer than ${MAX_CHARACTERS} characters`);
  const { faultInSyntax } = await loadEvaluator();
  const pause = timeSlices();
  for (const { place, expression: text } of partsOf(program)) {
    if ((text.match(TOKEN)?.length ?? 0) > MAX_TOKENS)
      throwInvalid(
        `cel_program: ${place} exceeds the limit of ${MAX_TOKENS} tokens: move parts of it to variables`,
      );
    await pause();
    const fault = faultInSyntax(text);
    if (fault !== undefined) throwInvalid(`invalid CEL syntax in ${place}: ${fault}`);
  }
  return program;
}

/** Loads in two steps: in one, the library blocks a leader long enough to trigger an election. */
async function loadEvaluator() {
  await import("@bufbuild/protobuf/wkt");
  await setImmediate();
  return import("./evaluator.ts");
}

function variablesOf(given: unknown): CelProgram["variables"] {
  if (!Array.isArray(given)) throwInvalid("cel_program.variables must be a list of {name, expression}");
  return given.map((one: unknown, at) => {
    const { name, expression } = (one ?? {}) as Record<string, unknown>;
    if (typeof name !== "string" || !NAME.test(name) || typeof expression !== "string")
      throwInvalid(
        `cel_program.variables[${at}] must have a name of letters, digits and _, and an expression`,
      );
    return { name, expression };
  });
}

interface Part {
  /** For messages. */
  readonly place: string;
  readonly name: string | undefined;
  readonly expression: string;
}

function partsOf({ variables, expression }: CelProgram): Part[] {
  return [
    ...variables.map((one) => ({ ...one, place: `variable ${one.name}` })),
    { place: "the main expression", name: undefined, expression },
  ];
}

/** The message that a program produced, or its reason for rejecting ("" if it gave none). */
export type CelVerdict = { readonly message: Message } | { readonly rejection: string };

/** @throws VaultError invalid_request when an expression fails */
export async function runProgram(program: CelProgram, surroundings: CelEnvironment): Promise<CelVerdict> {
  const { Evaluator } = await loadEvaluator();
  const evaluator = new Evaluator(surroundings);
  const pause = timeSlices();
  let result: unknown;
  for (const { place, name, expression } of partsOf(program)) {
    await pause();
    const outcome = await evaluator.evaluate(expression, pause, program);
    if ("fault" in outcome) throwInvalid(`cel_program: ${place}: ${outcome.fault}`);
    if (name !== undefined) evaluator.define(name, outcome.value);
    result = outcome.value;
  }
  if (typeof result === "string") return { rejection: result };
  if (result === false) return { rejection: "" };
  return {
    message:
      evaluator.messageOf(result) ??
      throwInvalid(`cel_program returned neither ${surroundings.types.result} nor a rejection`),
  };
}
