// Requests that a client can keep open stop when the caller loses access.
import assert from "node:assert/strict";
import { test } from "node:test";
import { snapshotPaths } from "#cluster/membership/paths/snapshot-paths.ts";
import { systemEngine } from "#core/router/node-routes.ts";
import { revokePrefix } from "#core/state/revoked-paths.ts";
import { nodeTelemetryPaths } from "#core/telemetry/node-telemetry-paths.ts";
import type { TelemetryService } from "#core/telemetry/telemetry-service.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { asRequest } from "#test/core-harness/test-request.ts";
import { aCompany, commit, done } from "../identity/stage/delegating-company.ts";

const RESTORE = "sys/storage/raft/snapshot";

/** @param settings of the operator's token */
async function anOperator(settings: object = {}) {
  const received: string[] = [];
  const log = new TransformStream<Uint8Array, Uint8Array>();
  const paths = [
    ...snapshotPaths({
      ticket: () => Promise.reject(new Error("not used")),
      save: () => Promise.reject(new Error("not used")),
      async restore(archive) {
        for await (const part of archive) received.push(utf8Text(part));
      },
    }),
    ...nodeTelemetryPaths({ monitor: () => log.readable } as unknown as TelemetryService),
  ];
  const company = await aCompany({
    engines: [systemEngine(paths)],
    mounts: [{ path: "sys/", type: "system" }],
  });
  await company.setPolicy("operator", 'path "sys/*" { capabilities = ["read", "update"] }');
  const token = await company.user("olga", "operator", settings);
  const upload = (rawBody: AsyncIterable<Uint8Array>) =>
    company.core.request({ method: "POST", path: RESTORE, token, rawBody });
  return { ...company, token, received, upload, log: log.writable.getWriter() };
}

type Operator = Awaited<ReturnType<typeof anOperator>>;

const LOSSES: Readonly<Record<string, (operator: Operator) => unknown>> = {
  "its token is revoked": ({ core, token }) => done(core.post("auth/token/revoke", { token })),
  "its prefix is revoked": ({ core }) => commit(core, (one) => revokePrefix(one, "root", "auth/staff/")),
  "its token expires": ({ core }) => core.clock.advanceSeconds(3601),
  "its policy is emptied": ({ setPolicy }) => setPolicy("operator", ""),
};

/** An upload of two parts. @param between runs after the first */
async function* twoParts(between: () => unknown): AsyncGenerator<Uint8Array> {
  yield utf8("before");
  await between();
  yield utf8("after");
}

for (const uses of [0, 1, 5]) {
  const limit = `token_num_uses=${uses}`;

  test(`an upload completes while its caller has access (${limit})`, async () => {
    const { upload, received } = await anOperator({ token_num_uses: uses });
    const { status } = await upload(twoParts(() => {}));
    assert.deepEqual([status, received], [204, ["before", "after"]]);
  });

  for (const [loss, lose] of Object.entries(LOSSES))
    test(`an upload stops when ${loss} (${limit})`, async () => {
      const operator = await anOperator({ token_num_uses: uses });
      const { status } = await operator.upload(twoParts(() => lose(operator)));
      assert.deepEqual([status, operator.received], [403, ["before"]]);
    });
}

test("an upload fails if its caller loses access between the last part and the end", async () => {
  const operator = await anOperator();
  async function* body(): AsyncGenerator<Uint8Array> {
    yield utf8("everything");
    await operator.setPolicy("operator", "");
  }
  assert.equal((await operator.upload(body())).status, 403);
});

for (const [loss, lose] of Object.entries(LOSSES))
  test(`sys/monitor closes when ${loss}`, async () => {
    const operator = await anOperator();
    const { core, token, log } = operator;
    const { response } = await core.thread.pipeline.handle(
      asRequest({ method: "GET", path: "sys/monitor" }, token),
    );
    assert.ok(response?.raw?.body instanceof ReadableStream);
    const reader = response.raw.body.getReader();
    const sent = async (line: string) => (await Promise.all([reader.read(), log.write(utf8(line))]))[0].value;
    assert.deepEqual(await sent("before"), utf8("before"));
    await lose(operator);
    assert.equal(await sent("after"), undefined);
  });
