// Tests of the previous release that must now fail, by the start of their title. Any other failure is a break.

const GUESSED_PATH = "kv import chose a former path by its keys, which overwrote unrelated secrets";
const APPLIED_TEST = "kubectl apply ran the test pod that helm template rendered, and it deleted the leader";

export const CORRECTED: readonly (readonly [title: string, reason: string])[] = [
  ["importing .env.production ", GUESSED_PATH],
  ["importing Payments.env over [payments]", GUESSED_PATH],
  ["importing a.csv over [", GUESSED_PATH],
  ["an import over env stops if", GUESSED_PATH],
  ["now_allowed: an added rule", "the entry does not show its token's namespace, so the verdict was a guess"],
  ["verdicts match a running Coffer's", "policy test passed denials of paths that no client would request"],
  ["grants optional permissions only on request", APPLIED_TEST],
  ["`helm test` runs chaos against each pod", APPLIED_TEST],
  ["the policy has sudo for every route", "the test cannot parse the SCAN rows of the current API reference"],
];
