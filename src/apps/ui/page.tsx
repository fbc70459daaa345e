// The entry point. The node's state selects the first screen: initialize, unseal, log in, or secrets.
import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { resume, session } from "./api/session.ts";
import { Frame } from "./frame.tsx";
import { Waiting } from "./parts/notice.tsx";
import { StartFrame } from "./parts/start-frame.tsx";
import { Failover } from "./screens/cluster/failover.tsx";
import { ApplicationLogin, applicationIn } from "./screens/login/application-login.tsx";
import { forwardResponse } from "./screens/login/at-provider.ts";
import { Login } from "./screens/login/login.tsx";
import { SharedThing } from "./screens/share/one-time-link.tsx";
import { KeysScreen } from "./screens/start/keys-screen.tsx";
import { NewCluster, type NewKeys } from "./screens/start/new-cluster.tsx";
import { nodeState, watchNode } from "./screens/start/node-state.ts";
import { SealedOthers } from "./screens/start/sealed-others.tsx";
import { Unseal } from "./screens/start/unseal.tsx";
import { tokenInAddress } from "./state/shared-link.ts";
import { useStore } from "./state/store.ts";
import { useTheme } from "./state/theme.ts";
import { language } from "./texts/language.ts";
import { t } from "./texts/texts.ts";

const application = applicationIn(window.location);

function Page() {
  const node = useStore(nodeState);
  const person = useStore(session);
  const [isResumed, setResumed] = useState(false);
  const [keys, setKeys] = useState<NewKeys | undefined>(undefined);
  const [shared, setShared] = useState(tokenInAddress);
  useTheme();
  useEffect(() => {
    void resume().finally(() => setResumed(true));
    // A link that differs only in its token does not load the page again.
    window.addEventListener("hashchange", () => setShared(tokenInAddress()));
  }, []);
  if (!node || !isResumed) return <Waiting />;
  if (shared) return <SharedThing key={shared} token={shared} onDone={() => setShared(undefined)} />;
  if (keys) return <KeysScreen made={keys} onDone={() => setKeys(undefined)} />;
  if (application && node.isInitialized && !node.isSealed) {
    return <ApplicationLogin application={application} />;
  }
  if (person) return <Frame key={person.identity} />;
  if (!node.isInitialized) {
    return (
      <StartFrame title={t.newCluster} text={t.newClusterHint}>
        <NewCluster node={node} onKeys={setKeys} />
      </StartFrame>
    );
  }
  if (node.isSealed) {
    return (
      <StartFrame title={t.sealed} text={node.clusterName}>
        <Unseal node={node} />
      </StartFrame>
    );
  }
  return (
    <StartFrame title={t.logIn} text={node.clusterName}>
      <Failover />
      <Login />
      <SealedOthers />
    </StartFrame>
  );
}

document.documentElement.lang = language;
const root = document.getElementById("page");
if (root && forwardResponse()) {
  render(<StartFrame title={t.loggedIn} text={t.closeWindow} />, root);
} else if (root) {
  void watchNode();
  document.addEventListener("keydown", sendByKeys);
  render(<Page />, root);
}

function sendByKeys(event: KeyboardEvent): void {
  if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
  const form = (event.target as HTMLElement).closest("form");
  if (!form) return;
  event.preventDefault();
  form.requestSubmit();
}
