// broker: programs use secrets that they never see. They hold placeholders, and a proxy puts the credentials
// into their requests.
//
// services/   where requests may go, and where the credentials are
// use/        whether a program may send a request, its credential, and who used what
// approvals/  requests that wait for a person
// proxy/      what the proxy asks for, with its own token and the program's
import { defineEngine } from "#sdk/logical/engine.ts";
import { approvalPaths } from "./approvals/approval-paths.ts";
import type { BrokerMount } from "./broker-mount.ts";
import { forgetSome } from "./forget.ts";
import { certificatePaths } from "./proxy/certificate-paths.ts";
import { programPaths } from "./proxy/program-paths.ts";
import { reportPaths } from "./proxy/report-paths.ts";
import { servicePaths } from "./services/service-paths.ts";
import { usePaths } from "./use/use-paths.ts";

export const brokerEngine = defineEngine<BrokerMount>({
  type: "broker",
  kind: "secret",
  paths: [
    ...usePaths,
    ...programPaths,
    ...certificatePaths,
    ...reportPaths,
    ...approvalPaths,
    ...servicePaths,
  ],
  periodicTask: { step: (_mount, { storage, nowMs }, after) => forgetSome(storage, nowMs, after) },
  open: ({ path, pause, commitPart }) => ({ path, pause, commitPart }),
});
