// The logins that a store of External Secrets may name.
import type { AwsIdentity } from "#integrations/clouds/aws/login-identity.ts";
import type { GcpIdentity } from "#integrations/clouds/gcp/login-identity.ts";
import { awsLogin, gcpLogin, gkeIdentity, ownAwsIdentity, roleOfAccount } from "./cloud-login.ts";
import { type Credential, loginAt, ownToken, type ServerAccess } from "./server-access.ts";
import { namespaceOf, type Settings, type StoreContext, secretText, storeError } from "./store-context.ts";

const TOKEN_SECONDS = 600;
/** A token from a Secret is read again after this time, since it may have been replaced. */
const READ_AGAIN_SECONDS = 600;

/** @param auth of the provider. @throws Rejection that names what is missing */
export function externalLogin(context: StoreContext, auth: Settings): ServerAccess["logIn"] {
  const logIn = loginOf(context, auth);
  const { namespace } = auth;
  return namespace
    ? (client, guard) => logIn(client.with({ namespace }), guard && { ...guard, namespace })
    : logIn;
}

type Method = (context: StoreContext, settings: Settings) => ServerAccess["logIn"];

/** By the fields of `auth`. The first one that is set is used. */
const METHODS: Readonly<Record<string, Method>> = {
  tokenSecretRef: (context, selector) => tokenFromSecret(secretText(context, selector)),
  appRole: (context, { path = "approle", roleId, roleRef, secretRef }) => {
    const secrets = { ...(!roleId && { role_id: secretText(context, roleRef) }) };
    const texts = roleId ? { role_id: roleId } : {};
    return loginAt(`${path}/login`, texts, { ...secrets, secret_id: secretText(context, secretRef) });
  },
  kubernetes: (context, { mountPath = "kubernetes", role, serviceAccountRef, secretRef }) => {
    const isGiven = secretRef && !serviceAccountRef;
    const jwt = isGiven ? secretText(context, secretRef) : accountToken(context, serviceAccountRef);
    return loginAt(`${mountPath}/login`, { role }, { jwt });
  },
  jwt: (context, { path = "jwt", role = "", secretRef, kubernetesServiceAccountToken: made }) => {
    const jwt = secretRef
      ? secretText(context, secretRef)
      : accountToken(context, made?.serviceAccountRef, made);
    return loginAt(`${path}/login`, { role }, { jwt });
  },
  cert: (_place, { path, vaultRole }) =>
    loginAt(`${path || "cert"}/login`, vaultRole ? { name: vaultRole } : {}, {}),
  userPass: (context, { path = "userpass", ...account }) => passwordLogin(context, path, account),
  ldap: (context, { path = "ldap", ...account }) => passwordLogin(context, path, account),
  iam: awsStoreLogin,
  gcp: gcpStoreLogin,
};

function loginOf(context: StoreContext, auth: Settings): ServerAccess["logIn"] {
  const [name, method] = Object.entries(METHODS).find(([field]) => auth[field]) ?? [];
  if (name !== undefined && method) return method(context, auth[name]);
  throw storeError(context.store, `auth has no login method: use one of ${Object.keys(METHODS).join(", ")}`);
}

function passwordLogin(
  context: StoreContext,
  path: string,
  { username, secretRef }: Settings,
): ServerAccess["logIn"] {
  return loginAt(`${path}/login/${username}`, {}, { password: secretText(context, secretRef, "password") });
}

function accountToken(context: StoreContext, account: Settings, more: Settings = {}): Credential {
  const { cluster } = context.sources;
  if (!account?.name) {
    requireClusterStore(context, "serviceAccountRef");
    return ownToken(cluster);
  }
  const audiences = [...(account.audiences ?? []), ...(more.audiences ?? [])];
  const expirationSeconds = more.expirationSeconds ?? TOKEN_SECONDS;
  const namespace = namespaceOf(context, account);
  return () => cluster.tokenOf(namespace, account.name, { audiences, expirationSeconds });
}

/** An author who also chooses the server could otherwise reuse the operator's credentials there. */
function requireClusterStore({ store }: StoreContext, field: string): void {
  if (store.kind === "ClusterSecretStore") return;
  throw storeError(store, `${field} is missing: only a ClusterSecretStore may log in as the operator itself`);
}

function accountOf(context: StoreContext, { name, audiences, ...selector }: Settings) {
  return { namespace: namespaceOf(context, selector), name, audiences };
}

function awsStoreLogin(context: StoreContext, settings: Settings): ServerAccess["logIn"] {
  const { path = "aws", region, role, vaultRole, externalID, vaultAwsIamServerID, secretRef, jwt } = settings;
  const account = jwt?.serviceAccountRef;
  if (!account && !secretRef) requireClusterStore(context, "auth.iam.jwt or auth.iam.secretRef");
  const identity = async (): Promise<AwsIdentity> => {
    if (account) return roleOfAccount(context.sources.cluster, accountOf(context, account));
    if (!secretRef) return ownAwsIdentity();
    const { accessKeyIDSecretRef: id, secretAccessKeySecretRef: secret, sessionTokenSecretRef } = secretRef;
    const sessionToken = sessionTokenSecretRef && (await secretText(context, sessionTokenSecretRef)());
    const keys = { id: await secretText(context, id)(), secret: await secretText(context, secret)() };
    return { kind: "keys", keys: { ...keys, sessionToken } };
  };
  return awsLogin(
    { mount: path, role: vaultRole },
    {
      identity,
      region,
      serverId: vaultAwsIamServerID,
      ...(role && { role: { arn: role, externalId: externalID } }),
    },
  );
}

function gcpStoreLogin(context: StoreContext, settings: Settings): ServerAccess["logIn"] {
  const { path = "gcp", role, projectID, location, secretRef, workloadIdentity } = settings;
  if (!secretRef && !workloadIdentity) requireClusterStore(context, "auth.gcp.secretRef or workloadIdentity");
  const identity = async (): Promise<GcpIdentity> => {
    if (secretRef)
      return { kind: "key", file: await secretText(context, secretRef.secretAccessKeySecretRef)() };
    if (!workloadIdentity) return { kind: "machine" };
    const { serviceAccountRef, clusterProjectID, clusterLocation, clusterName } = workloadIdentity;
    return gkeIdentity(context.sources.cluster, accountOf(context, serviceAccountRef ?? {}), {
      project: clusterProjectID || projectID,
      location: clusterLocation || location,
      name: clusterName,
    });
  };
  return gcpLogin({ mount: path, role }, identity);
}

function tokenFromSecret(read: Credential): ServerAccess["logIn"] {
  return async () => ({
    clientToken: await read(),
    accessor: "",
    policies: undefined,
    tokenPolicies: undefined,
    identityPolicies: undefined,
    metadata: undefined,
    orphan: false,
    entityId: "",
    leaseDurationSeconds: READ_AGAIN_SECONDS,
    renewable: false,
    mfaRequirement: undefined,
  });
}
