// The parameters of a held request, stored byte for byte.
import { decodeBase64, EMPTY_BYTES, encodeBase64 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Parameter, Request } from "#sdk/logical/request.ts";
import type { Transaction } from "../state/transaction.ts";

type Stored = Exclude<Parameter, RawJson> | { readonly json: string };

const parametersRecord = jsonRecord<readonly (readonly [string, Stored])[]>("held-parameters", 1);
const NAME = "request";

/** @param cubbyhole the prefix of the wrapping token's cubbyhole, which no policy lets it read */
export function writeParameters(
  transaction: Transaction,
  cubbyhole: string,
  parameters: Request["parameters"],
): void {
  const stored = [...parameters].map(
    ([name, value]) =>
      [name, value instanceof RawJson ? { json: encodeBase64(value.bytes) } : value] as const,
  );
  transaction.write(parametersRecord, cubbyhole + NAME, stored);
  transaction.sizeAdvice = "a request that awaits approval is stored in base64, so it must be smaller";
}

/** `undefined`: the token is being revoked. */
export function readParameters(
  transaction: Transaction,
  cubbyhole: string,
): Request["parameters"] | undefined {
  const stored = transaction.read(parametersRecord, cubbyhole + NAME);
  return stored && new Map(stored.map(([name, value]) => [name, parameterOf(value)]));
}

function parameterOf(stored: Stored): Parameter {
  const isJson = typeof stored === "object" && "json" in stored;
  return isJson ? new RawJson(decodeBase64(stored.json) ?? EMPTY_BYTES) : stored;
}
