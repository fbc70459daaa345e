// Stands in for a screen of more-screens.ts until that script is loaded.
import type { FunctionComponent } from "preact";
import type { Screen } from "../state/destination.ts";
import type { Mount } from "../state/mounts.ts";
import { Store, useStore } from "../state/store.ts";
import { t } from "../texts/texts.ts";
import { Notice, Waiting } from "./notice.tsx";
import { ReloadButton } from "./reload-button.tsx";

export interface Screens
  extends Record<
    "ActivityScreen" | "Audit" | "Clients" | "IdentityScreen" | "Leases" | "Namespaces" | "Recover",
    Screen
  > {
  readonly AccessPanel: FunctionComponent<{ mount: Mount; folder: string; onClose(): void }>;
  readonly HeldCard: FunctionComponent<{ accessor: string }>;
  readonly ImportPanel: FunctionComponent<{
    mount: Mount;
    folder: string;
    onImported(): void;
    onClose(): void;
  }>;
  readonly KeyPart: FunctionComponent<{ mount: string; name: string }>;
  readonly PolicyHints: FunctionComponent<{ text: string }>;
  readonly Settings: FunctionComponent<{ mount: string; base: string }>;
}

/** The build replaces VERSION, since the script works only with the page.js that it was built with. */
const SCRIPT = "/ui/more-screens-VERSION.js";

const screens = new Store<Screens | "failed" | undefined>(undefined);

/** Called after login, so that the screens still open after this node has failed or was upgraded. */
export function loadMoreScreens(): void {
  (import(SCRIPT) as Promise<{ SCREENS: Screens }>).then(
    ({ SCREENS }) => screens.set(SCREENS),
    () => screens.set("failed"),
  );
}

export function laterScreen<Name extends keyof Screens>(name: Name): Screens[Name] {
  const Later: FunctionComponent = (props) => {
    const loaded = useStore(screens);
    if (!loaded) return <Waiting />;
    if (loaded === "failed") {
      return (
        <Notice kind="bad">
          <p>{t.screenNotLoaded}</p>
          <ReloadButton />
        </Notice>
      );
    }
    const Loaded = loaded[name] as FunctionComponent;
    return <Loaded {...props} />;
  };
  return Later as Screens[Name];
}
