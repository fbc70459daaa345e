// The IAM role of docs/kubernetes/eks.md, from the files that the guide gives to AWS.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Permission } from "#test/clouds/strict-cloud.ts";
import { ROOT } from "#test/kubernetes/node/chart-release.ts";

interface Statement {
  readonly Effect: string;
  readonly Action: string | readonly string[];
  readonly Resource?: string;
  readonly Condition?: { readonly StringEquals: Readonly<Record<string, string>> };
}

function allowedIn(file: string, action: string): Statement[] {
  const statements: Statement[] = JSON.parse(
    readFileSync(join(ROOT, "deploy/helm/eks", file), "utf8"),
  ).Statement;
  return statements.filter(({ Effect, Action }) => Effect === "Allow" && [Action].flat().includes(action));
}

export function roleMay({ action, resource }: Permission): boolean {
  return allowedIn("iam-policy.json", action).some(({ Resource = "" }) =>
    Resource.endsWith("*") ? resource.startsWith(Resource.slice(0, -1)) : resource === Resource,
  );
}

/** The value that the trust policy requires of an identity token. */
export function trustedClaim(claim: "aud" | "sub"): string {
  const [statement] = allowedIn("trust-policy.json", "sts:AssumeRoleWithWebIdentity");
  const found = Object.entries(statement?.Condition?.StringEquals ?? {}).find(([key]) =>
    key.endsWith(`:${claim}`),
  );
  if (!found) throw new Error(`the trust policy has no condition on ${claim}`);
  return found[1];
}
