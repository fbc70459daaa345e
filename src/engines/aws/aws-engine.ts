// aws: dynamic IAM users, STS sessions and rotated access keys.
import {
  rootKeyCredential,
  rotateRootPath,
  staticUserCredential,
} from "#integrations/clouds/access-keys/credentials.ts";
import { secretOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { staticUserPaths } from "#integrations/clouds/access-keys/static-user-paths.ts";
import { owners, STATIC, staticRoles } from "#integrations/clouds/access-keys/static-user-record.ts";
import { userKeys } from "#integrations/clouds/aws-user-keys.ts";
import { explained } from "#integrations/clouds/rejected-call.ts";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { NO_ROTATION } from "#sdk/framework/rotation-schedule.ts";
import { parametersOf } from "#sdk/framework/setting.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import { AwsMount } from "./aws-mount.ts";
import { leasePath } from "./config/lease-path.ts";
import { rootPath } from "./config/root-path.ts";
import { AWS, readRoot, fields as rootFields } from "./config/root-record.ts";
import { credsPaths } from "./creds/creds-paths.ts";
import { iamUser } from "./creds/iam-user.ts";
import { session } from "./creds/session.ts";
import { fields as roleFields, rolePaths } from "./roles/role.ts";

const rootCredential = rootKeyCredential<AwsMount>(
  async (mount, externalCall) => {
    const clients = mount.clients(externalCall);
    const user = await explained("GetUser", clients.iam({ action: "GetUser", isRepeatable: true }));
    return userKeys(
      clients,
      xmlText(user, "UserName") ??
        throwInvalid("the access key in config/root does not belong to an IAM user"),
    );
  },
  (cachedStorage) => {
    const root = readRoot(cachedStorage);
    return root?.isRotationSuspended ? undefined : root?.rotation;
  },
);

const staticCredential = staticUserCredential<AwsMount>((mount, username, externalCall) =>
  userKeys(mount.clients(externalCall), username),
);

const vaultImport: VaultImport = {
  async fill(mount) {
    const root = mount.data.json("config/root");
    if (root) {
      const { rotation_policy: _, ...parameters } = parametersOf(rootFields, root);
      await mount.write("config/root", parameters);
    }
    const lease = mount.data.json("config/lease");
    if (lease)
      await mount.write("config/lease", {
        lease: `${secondsOf(lease.Lease)}s`,
        lease_max: `${secondsOf(lease.LeaseMax)}s`,
      });
    for await (const [name, role] of mount.data.records("role/")) {
      await mount.write(`roles/${name}`, roleParameters(role));
      mount.imported("AWS roles");
    }
    for await (const [name, role] of mount.data.records("static-roles/")) await fillStatic(mount, name, role);
  },
  lease(type, { username, is_sts: isSession }) {
    if (type !== "access_keys") return undefined;
    if (isSession) return { secret: "session", internal: {} };
    return {
      secret: "access_keys",
      internal: { username },
      server: { connection: AWS, account: username },
    };
  },
};

export const awsEngine = defineEngine<AwsMount>({
  type: "aws",
  kind: "secret",
  isTransactional: true,
  paths: [
    rootPath,
    rotateRootPath(rootCredential, { connection: AWS }),
    leasePath,
    ...rolePaths,
    ...credsPaths,
    ...staticUserPaths(staticCredential, AWS).map((path) =>
      path.exists ? { ...path, createsWithUpdate: true as const } : path,
    ),
  ],
  secrets: [iamUser, session],
  credentials: [rootCredential, staticCredential],
  open: (context) => new AwsMount(context),
  vaultImport,
});

function roleParameters(role: VaultRecord) {
  const types = listOf(role.credential_types);
  // A legacy role issues only users at `creds/`, and only sessions at `sts/`.
  if (role.prohibit_flexible_cred_path || types.length > 1) {
    const [arn] = [...listOf(role.role_arns), ...listOf(role.policy_arns)];
    return arn ? { arn } : { policy: role.policy_document };
  }
  return { credential_type: types[0], ...parametersOf(roleFields, role) };
}

/** Bypasses the API, which would immediately create another access key. */
async function fillStatic(mount: ImportedMount, name: string, role: VaultRecord): Promise<void> {
  const { username } = role;
  const periodSeconds = secondsOf(role.rotation_period);
  const key = mount.data.json(`static-creds/${name}`);
  if (!key?.secret_key) {
    mount.skipped(`the static role ${name}`, "the old server has no access key for it");
    return;
  }
  if (role.assume_role_arn) {
    mount.skipped(
      `the static role ${name}`,
      "Coffer does not support cross-account access with assume_role_arn",
    );
    return;
  }
  await mount.change(({ cachedStorage, credentials, nowMs }) => {
    owners.write(cachedStorage, username, { role: name });
    staticRoles.write(cachedStorage, name, {
      username,
      rotation: { ...NO_ROTATION, periodSeconds },
    });
    const endsAtMs = timeMsOf(key.expiration);
    const madeAtMs = endsAtMs > 0 ? endsAtMs - periodSeconds * 1000 : nowMs;
    const value = secretOf({ current: { id: key.access_key, secret: key.secret_key, madeAtMs } });
    credentials.put(STATIC, name, { connection: AWS, value });
    credentials.reschedule(STATIC, name);
  });
  mount.imported("AWS static roles");
}
