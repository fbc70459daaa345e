// Debian's Chromium without windows, which takes a third of the CPU time, driven by playwright-core. It reaches this machine
// and nothing else. `npm test` starts one for all its files.
import { existsSync } from "node:fs";
import { type Browser, type BrowserServer, chromium } from "playwright-core";

const EXECUTABLE = "/usr/bin/chromium-headless-shell";
/** On a busy machine a start takes longer than Playwright's own limit. */
const START_MS = 150_000;

/** Why browser tests cannot run here; the gate has what they need. */
export const withoutBrowser: string | false =
  existsSync(EXECUTABLE) || process.env.COFFER_CI ? false : `${EXECUTABLE} is not installed`;

const LAUNCH = {
  executablePath: EXECUTABLE,
  timeout: START_MS,
  args: [
    ...["--disable-background-networking", "--disable-component-update", "--disable-sync"],
    ...["--no-first-run", "--disable-quic", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
    // As root, as containers and gates run, Chromium has no sandbox.
    ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
  ],
};

/** Where the browser that all test files share takes their connections. */
export const SHARED_BROWSER = "COFFER_TEST_BROWSER";

export function startSharedBrowser(): Promise<BrowserServer> {
  return chromium.launchServer({ ...LAUNCH, host: "127.0.0.1" });
}

/** Nobody else sees its pages, whether it is shared or not. Closing it closes them. */
export function startBrowser(): Promise<Browser> {
  const shared = process.env[SHARED_BROWSER];
  return shared === undefined ? chromium.launch(LAUNCH) : chromium.connect(shared, { timeout: START_MS });
}
