// What a grant gives at its paths, as the rules of a policy would: for decisions, and for people.

import type { GivenPaths } from "#sdk/logical/delegator.ts";
import { type AccessGrant, nameOfGrant } from "../../model/access-grant.ts";
import { bitsOfWords } from "../capability-set.ts";
import type { Rule } from "../document/rule.ts";
import type { Reason } from "../reason.ts";

export function compiledRules({ paths, capabilities: words }: GivenPaths): Rule[] {
  const capabilities = bitsOfWords(words);
  return paths.map((path) => {
    const isPrefix = path.endsWith("*");
    const parts = [isPrefix ? path.slice(0, -1) : path];
    return { line: 0, pattern: { parts, isPrefix, isTemplate: false }, capabilities, constraints: undefined };
  });
}

export function rulesOfGrant(grant: AccessGrant, { paths, capabilities }: GivenPaths): Reason[] {
  return paths.map((path) => ({ policy: nameOfGrant(grant), path, line: 0, capabilities }));
}
