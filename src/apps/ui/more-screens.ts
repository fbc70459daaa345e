// Screens that are not part of the first load (parts/later-screen.tsx).
// This import puts all code that both scripts may share into page.js (scripts/build/build-ui.ts).
import "./page.tsx";
import type { Screens } from "./parts/later-screen.tsx";
import { HeldCard } from "./screens/access/held-card.tsx";
import { Namespaces } from "./screens/access/namespaces.tsx";
import { ActivityScreen } from "./screens/activity/activity-screen.tsx";
import { Audit } from "./screens/cluster/audit.tsx";
import { Clients } from "./screens/cluster/clients.tsx";
import { Leases } from "./screens/cluster/leases.tsx";
import { Recover } from "./screens/cluster/recover.tsx";
import { IdentityScreen } from "./screens/identity/identity.tsx";
import { PolicyHints } from "./screens/policies/policy-hints.tsx";
import { AccessPanel } from "./screens/secrets/access-panel.tsx";
import { ImportPanel } from "./screens/secrets/import-panel.tsx";
import { Settings } from "./screens/settings/settings.tsx";
import { KeyPart } from "./screens/transit/key-part.tsx";

export const SCREENS: Screens = {
  AccessPanel,
  ActivityScreen,
  Audit,
  Clients,
  HeldCard,
  IdentityScreen,
  ImportPanel,
  KeyPart,
  Leases,
  Namespaces,
  PolicyHints,
  Recover,
  Settings,
};
