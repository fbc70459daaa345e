import assert from "node:assert/strict";
import { test } from "node:test";
import { canonicalQuantity } from "#apps/kubernetes/injector/pod/quantity.ts";

test("quantities take the form in which Kubernetes keeps them", () => {
  const expected: Record<string, string | undefined> = {
    "250m": "250m",
    "0.5": "500m",
    "1000m": "1",
    "2000": "2k",
    ".1": "100m",
    "1024Mi": "1Gi",
    "1.5Gi": "1536Mi",
    "0.5Ki": "512",
    "128Mi": "128Mi",
    "1500M": "1500M",
    "0": "0",
    "0Mi": "0",
    "+3": "3",
    "1e3": "1e3",
    "128MB": undefined,
    "1 Gi": undefined,
    "": undefined,
    [`1${"0".repeat(99)}`]: undefined,
  };
  for (const [text, canonical] of Object.entries(expected))
    assert.equal(canonicalQuantity(text), canonical, text);
});
