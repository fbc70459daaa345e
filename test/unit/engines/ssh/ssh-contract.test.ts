// ssh passes the contract tests of all engines. The samples return nothing random, which would differ between two cores:
// the issuer's key is given, and the role neither signs nor knows the sample's address. Where a key is generated after all,
// it is one that was made before, since RSA keys take seconds.

import { sshEngine } from "#engines/ssh/ssh-engine.ts";
import { generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";
import { ISSUER_PUBLIC, ISSUER_SECRET } from "./ssh-stage.ts";

const issuer = { private_key: ISSUER_SECRET, public_key: ISSUER_PUBLIC, issuer_name: "main" };
const made = await generateKeyBytes({ type: "ed25519" });
const keyWork: KeyWork = { use: (work) => work(), make: async () => made as never };
const role = { key_type: "otp", default_user: "ann", cidr_list: "10.0.0.0/8" };

runEngineContract({
  name: "ssh",
  engine: { ...sshEngine, open: (context) => sshEngine.open({ ...context, keyWork }) },
  mount: { path: "ssh/", type: "ssh" },
  samples: {
    ...issuer,
    ...role,
    issuer_ref: "main",
    default: "main",
    role: "web",
    roles: "other",
    ip: "192.0.2.1",
  },
  settings: { "roles/:role": { key_type: "ca", allow_user_certificates: true } },
  async prepare(core) {
    await core.post("ssh/config/ca", issuer);
    await core.post("ssh/roles/web", role);
    await core.post("ssh/roles/other", role);
    await core.post("ssh/config/zeroaddress", { roles: "other" });
  },
});
