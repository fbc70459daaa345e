// Screens that are not part of the first load (parts/later-screen.tsx).
// This import puts all code that both scripts may share into page.js (scripts/build/build-ui.ts).
import "./page.tsx";

export { Namespaces } from "./screens/access/namespaces.tsx";
export { Audit } from "./screens/cluster/audit.tsx";
export { Leases } from "./screens/cluster/leases.tsx";
export { IdentityScreen } from "./screens/identity/identity.tsx";
export { Settings } from "./screens/settings/settings.tsx";
