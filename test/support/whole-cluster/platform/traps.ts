// Places in the server at which a story can make a thread crash. A trap does nothing until a story sets it.
import type { Patch } from "#test/mutants/planted-bug.ts";

interface Site {
  readonly file: string;
  readonly after: string;
  /** An expression there that says what the code works on. */
  readonly subject: string;
  /** An ended thread must not run its `finally` blocks, so a function that returns a promise never settles. */
  readonly isSynchronous?: true;
}

const SITES = {
  handler: {
    file: "apps/server/request/leader-requests",
    after: "serve(request: Request, sender: Sender): MaybePromise<CoreResponse> {",
    subject: "request.path",
  },
  "standby read": {
    file: "core/pipeline/pipeline",
    after: "async readAsFollower(incoming: Request): Promise<CoreResponse | undefined> {",
    subject: "incoming.path",
  },
  response: {
    file: "http-api/write-response",
    after: "export function writeResponse(result: CoreResponse): HttpResponse {",
    subject: "result.auth?.metadata?.trap",
    isSynchronous: true,
  },
  proposal: {
    file: "apps/server/consensus/consensus-loop",
    after: "{ proposals, gate, followerGate }: ProposalMessage): void {",
    subject: 'proposals?.byteLength > 50_000 && "large"',
    isSynchronous: true,
  },
  expiry: {
    file: "core/tokens/expired-tokens",
    after: "const entry = records.byName(transaction, due.id);",
    subject: "entry?.metadata?.trap",
  },
  "periodic task": {
    file: "core/sealing/key-rotation",
    after: "async check(isFirst: boolean): Promise<void> {",
    subject: '"key rotation"',
  },
} satisfies Record<string, Site>;

export type TrapSite = keyof typeof SITES;

export const TRAP_PATCHES: readonly Patch[] = Object.entries<Site>(SITES).map(
  ([site, { file, after, subject, isSynchronous }]) => {
    const stop = isSynchronous ? 'throw new Error("the thread has ended")' : "return new Promise(() => {})";
    return {
      file: `src/${file}.ts`,
      find: after,
      replace: `${after} if (simulated.stopsAt("${site}", ${subject})) ${stop};`,
    };
  },
);
