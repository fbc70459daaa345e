// The services of an assembled core, for code that runs a second core on staged data: backup and import.
import type { ControlGroups } from "../control-groups/control-groups.ts";
import type { Effects } from "../effects/effects.ts";
import type { EffectsOwner } from "../effects/effects-owner.ts";
import type { LeavingMembers } from "../identity/group-members.ts";
import type { Identity } from "../identity/identity.ts";
import type { Jobs } from "../jobs/jobs.ts";
import type { Lockout } from "../lockout/lockout.ts";
import type { ManagedKeys } from "../managed-keys/managed-keys.ts";
import type { MountMove } from "../mounts/mount-move.ts";
import type { MountRemoval } from "../mounts/mount-removal.ts";
import type { MountUpgrade } from "../mounts/mount-upgrade.ts";
import type { Mounts } from "../mounts/mounts.ts";
import type { NamespaceRemoval } from "../mounts/namespaces/namespace-removal.ts";
import type { PluginRegistry } from "../mounts/plugins/plugin-registry.ts";
import type { Policies } from "../policies/policies.ts";
import type { NodeRoutes } from "../router/node-routes.ts";
import type { Router } from "../router/router.ts";
import type { Tokens } from "../tokens/tokens.ts";
import type { WrappingPathOptions } from "../wrapping/wrapping-paths.ts";
import type { DeclaredPaths } from "./declared-paths.ts";
import type { Pipeline } from "./pipeline.ts";

export interface CoreServices {
  policies: Policies;
  mounts: Mounts;
  router: Router;
  identity: Identity;
  tokens: Tokens;
  jobs: Jobs;
  removal: MountRemoval;
  move: MountMove;
  upgrade: MountUpgrade;
  namespaceRemoval: NamespaceRemoval;
  wrapping: WrappingPathOptions;
  controlGroups: ControlGroups;
  leavingMembers: LeavingMembers;
  lockout: Lockout;
  plugins: PluginRegistry;
  managedKeys: ManagedKeys;
  effectServices: { readonly effects: Effects; readonly effectsOwner: EffectsOwner };
  pipeline: Pipeline;
  nodeRoutes: NodeRoutes;
  paths: DeclaredPaths;
}
