// The functions parse… and to…, which convert between strings and values.
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { writeDotenv } from "../encodings/dotenv-writer.ts";
import { readJson } from "../encodings/json-reader.ts";
import { type JsonStyle, writeJson } from "../encodings/json-writer.ts";
import { writeToml } from "../encodings/toml-writer.ts";
import { readYaml } from "../encodings/yaml-reader.ts";
import { writeYaml } from "../encodings/yaml-writer.ts";
import { FunctionError } from "../function-error.ts";
import { trimSpace } from "../text/letters.ts";
import { type NumberFault, parseFloat64, parseInteger } from "../text/number-text.ts";
import { quote } from "../text/quoted.ts";
import { anyDict, Integer, int64 } from "../values/value.ts";
import { define, type Functions } from "./define.ts";
import { prefixed } from "./texts.ts";

function parsed<T>(name: string, text: string, value: T | NumberFault): Exclude<T, NumberFault> {
  if (typeof value !== "string") return value as Exclude<T, NumberFault>;
  const start = `parse${name}: strconv.Parse${name}: parsing`;
  throw new FunctionError(`${start} ${quote(text)}: ${value}`, `${start} "[redacted]": ${value}`);
}

/** @throws FunctionError */
export const parseInt64 = (text: string): Integer =>
  int64(text === "" ? 0n : parsed("Int", text, parseInteger(text)));

const json = (name: string, style: JsonStyle): Functions => ({
  [name]: define(["any"], (value) => prefixed(name, () => writeJson(value, style))),
});

export const PARSING_FUNCTIONS: Functions = {
  parseBool: define(
    ["string"],
    (text) => text !== "" && (parseBoolean(text) ?? parsed<boolean>("Bool", text, "invalid syntax")),
  ),
  parseFloat: define(["string"], (text) => (text === "" ? 0 : parsed("Float", text, parseFloat64(text)))),
  parseInt: define(["string"], parseInt64),
  parseUint: define(
    ["string"],
    (text) =>
      new Integer(
        "uint64",
        text === "" ? 0n : parsed("Uint", text, parseInteger(text, { isUnsigned: true })),
      ),
  ),
  parseJSON: define(["string"], (text) => (text === "" ? anyDict() : readJson(text))),
  parseYAML: define(["string"], (text) => (text === "" ? anyDict() : readYaml(text))),
  ...json("toJSON", {}),
  ...json("toJSONPretty", { isPretty: true }),
  ...json("toUnescapedJSON", { keepsHtml: true }),
  ...json("toUnescapedJSONPretty", { keepsHtml: true, isPretty: true }),
  toTOML: define(["any"], (value) => prefixed("toTOML", () => trimSpace(writeToml(value)))),
  toYAML: define(["any"], (value) => prefixed("toYAML", () => trimSpace(writeYaml(value)))),
  // Not in consul-template.
  toDotenv: define(["any"], (value) => prefixed("toDotenv", () => writeDotenv(value))),
};
