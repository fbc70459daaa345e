// Renders the Helm chart without a cluster.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { findProgram } from "#test/kubernetes/programs.ts";

export const CHART = join(import.meta.dirname, "../../../deploy/helm/coffer");
const helm = findProgram("helm");
if (!helm && process.env.COFFER_CI) throw new Error("helm is missing: CI needs it");
export const skip = helm ? false : "helm is not installed";

// biome-ignore lint/suspicious/noExplicitAny: manifests of every shape
export type Manifest = any;

export function run(words: readonly string[], values: object): string {
  return execFileSync(helm ?? "", [...words, CHART, "--values", "-"], {
    encoding: "utf8",
    input: JSON.stringify(values),
    stdio: "pipe",
  });
}

/** @param flags by default, the chart renders as it does for `helm install` */
export function manifestsWith(values: object, flags = ["--api-versions=v1/Pod"]): Manifest[] {
  const text = run(["template", "vault", "--namespace", "vault", ...flags], values);
  const documents = parseAllDocuments(text, { merge: true });
  assert.deepEqual(
    documents.flatMap(({ errors }) => errors),
    [],
  );
  return documents.map((document) => document.toJS()).filter(Boolean);
}
