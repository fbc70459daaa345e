// Environment variables under two names: BAO_X before VAULT_X. An empty variable counts as unset.

export function setting(
  environment: Readonly<Record<string, string | undefined>>,
  name: string,
): string | undefined {
  return environment[`BAO_${name}`] || environment[`VAULT_${name}`] || undefined;
}

/** The name of the variable that is in effect, for messages. */
export function settingName(environment: Readonly<Record<string, string | undefined>>, name: string): string {
  return environment[`BAO_${name}`] ? `BAO_${name}` : `VAULT_${name}`;
}
