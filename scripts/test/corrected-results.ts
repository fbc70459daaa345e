// Tests of the previous release that may now fail, by a part of their title or path. Any other failure is a
// break.

const GUESSED_PATH = "kv import chose a former path by its keys, which overwrote unrelated secrets";
const APPLIED_TEST = "kubectl apply ran the test pod that helm template rendered, and it deleted the leader";
const RESENT_PUT = "clients wrote with PUT, which NGINX repeats after a lost response";

export const CORRECTED: readonly (readonly [title: string, reason: string])[] = [
  ["importing .env.production ", GUESSED_PATH],
  ["importing Payments.env over [payments]", GUESSED_PATH],
  ["importing a.csv over [", GUESSED_PATH],
  ["an import over env stops if", GUESSED_PATH],
  ["now_allowed: an added rule", "the entry does not show its token's namespace, so the verdict was a guess"],
  ["verdicts match a running Coffer's", "policy test passed denials of paths that no client would request"],
  ["grants optional permissions only on request", APPLIED_TEST],
  ["`helm test` runs chaos against each pod", APPLIED_TEST],
  ["cli/requests.test.ts:133", RESENT_PUT],
  ["the only server that is registered in Consul", RESENT_PUT],
  ["put wraps the data for a version 2 engine", RESENT_PUT],
  ["-wrap-ttl wraps the secret", RESENT_PUT],
  ["-output-curl-string and -output-policy show", RESENT_PUT],
  ["it shows what the site has", RESENT_PUT],
  ["the node does not start, and names file and offset", "damage in applied entries stopped an intact node"],
  ["if all nodes are damaged, nothing is", "the nodes can repair themselves from an intact cached block"],
  ["no name is described that a node", "the test does not know a new metric that only some clusters have"],
  ["the policy has sudo for every route", "the test cannot parse the SCAN rows of the current API reference"],
];

/** Subtests that run for one archive, and that the release skips for those without such records. */
export const INAPPLICABLE: readonly string[] = [
  "and who deleted one",
  "applications keep their ids and secrets",
];
