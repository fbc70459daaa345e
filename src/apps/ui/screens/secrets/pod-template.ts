// The part of a pod template with which the injector delivers a secret of a folder, as a JSON object.

interface PodLogin {
  readonly method: { readonly path: string };
  /** Of the role. */
  readonly name: string;
  readonly role: Readonly<Record<string, unknown>>;
}

interface Folder {
  /** The path that a secret's name is appended to. */
  readonly path: string;
  readonly version: number | undefined;
}

const TOKEN_VOLUME = "vault-token";

/** @param namespace Coffer's; "": the root */
export function podTemplate({ method, name, role }: PodLogin, folder: Folder, namespace: string): string {
  const secret = `${folder.path}NAME`;
  const values = folder.version === 2 ? ".Data.data" : ".Data";
  const annotations = Object.entries({
    "agent-inject": "true",
    ...(namespace && { namespace }),
    "auth-path": method.path.slice(0, -1),
    role: name,
    ...(role.audience !== undefined && { "agent-service-account-token-volume-name": TOKEN_VOLUME }),
    "agent-inject-secret-NAME": secret,
  });
  return [
    "metadata:",
    "  annotations:",
    ...annotations.map(([key, value]) => `    vault.hashicorp.com/${key}: ${JSON.stringify(value)}`),
    "    vault.hashicorp.com/agent-inject-template-NAME: |",
    `      {{ with secret ${JSON.stringify(secret)} }}{{ ${values} | toJSON }}{{ end }}`,
    "spec:",
    `  serviceAccountName: ${JSON.stringify(String(role.bound_service_account_names))}`,
    ...(role.audience === undefined ? [] : tokenVolume(String(role.audience))),
  ].join("\n");
}

/** A pod's default token has the API server's audience. */
function tokenVolume(audience: string): string[] {
  return [
    "  volumes:",
    `    - name: ${TOKEN_VOLUME}`,
    "      projected:",
    "        sources:",
    `          - serviceAccountToken: { path: token, audience: ${JSON.stringify(audience)} }`,
  ];
}
