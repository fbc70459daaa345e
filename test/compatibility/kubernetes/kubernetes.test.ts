// Programs that work in Kubernetes, with the API of a real one: it starts once for all of them.
import { after, before, describe } from "node:test";
import { kubernetesMissing } from "#test/kubernetes/control-plane.ts";
import { KubernetesStage } from "#test/kubernetes/stage.ts";
import { admissionStories } from "./admission.ts";
import { chartStories } from "./chart.ts";
import { externalStoreStories } from "./external-stores.ts";
import { keptAccountStories } from "./kept-accounts.ts";
import { leavingNamespaceStories } from "./leaving-namespace.ts";
import { legacySecretStories } from "./legacy-secrets.ts";
import { loginStories } from "./logins.ts";
import { OperatorSteps } from "./operator-steps.ts";
import { pagePodStories } from "./page-pod.ts";
import { syncedSecretStories } from "./synced-secrets.ts";
import { volumeStories } from "./volumes.ts";

const skip = kubernetesMissing();

describe("with the API of a real Kubernetes", { skip }, () => {
  let stage: KubernetesStage;
  before(async () => {
    stage = await KubernetesStage.start();
  });
  const operator = new OperatorSteps(() => stage);
  after(async () => {
    await operator.end();
    await stage?.[Symbol.asyncDispose]();
  });

  loginStories(() => stage);
  admissionStories(() => stage);
  volumeStories(() => stage);
  chartStories(() => stage);
  syncedSecretStories(() => stage, operator);
  keptAccountStories(() => stage, operator);
  externalStoreStories(() => stage, operator);
  leavingNamespaceStories(() => stage, operator);
  legacySecretStories(() => stage, operator);
  // The page makes a role of its own.
  pagePodStories(() => stage);
});
