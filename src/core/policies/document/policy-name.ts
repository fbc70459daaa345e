/** Why a write rejects the name. A list that has it would silently lack the policy and its restrictions. */
export function nameProblem(name: string): string | undefined {
  return name.includes(",")
    ? "a policy name cannot contain a comma, because lists of policies are split at commas"
    : undefined;
}
