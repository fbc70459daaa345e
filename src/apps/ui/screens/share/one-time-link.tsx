// Creates and opens one-time links. Opening takes a click, since link previews would consume the token.
import { useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { isObject, type JsonObject, numberOf, objectOf, textOf } from "../../api/json.ts";
import { hasStatus } from "../../api/read.ts";
import { logIn } from "../../api/session.ts";
import { Button } from "../../parts/button.tsx";
import { CopyButton, useCopied } from "../../parts/copy.tsx";
import { download } from "../../parts/download.ts";
import { Choice } from "../../parts/field.tsx";
import { NamedSecret } from "../../parts/masked.tsx";
import { Failure, LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { StartFrame } from "../../parts/start-frame.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { dropFromAddress, linkOf } from "../../state/shared-link.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { fill, momentText, t } from "../../texts/texts.ts";
import { ValueList } from "../secrets/secret-values.tsx";

export function SharedThing({ token, onDone }: { token: string; onDone(): void }) {
  const about = useLoaded(() => lookUp(token), [token]);
  const [opened, setOpened] = useState<ApiResponse | undefined>(undefined);
  const opening = useAction();
  const { value } = about;
  const isGone = [about.error, opening.error].some((error) => hasStatus(error, 400));
  const who = textOf(value?.wrapped_by);
  const leave = (): void => {
    dropFromAddress();
    onDone();
  };
  const open = (): Promise<void> =>
    opening.run(async () => {
      const asked = { method: "POST", path: "sys/wrapping/unwrap", token, isQuiet: true } as const;
      setOpened(await send(asked));
      dropFromAddress();
    });
  const title = who === "" ? t.sharedBySomebody : fill(t.sharedBy, { name: who });
  return (
    <StartFrame title={title} isWide={opened !== undefined}>
      {isGone && <Notice kind="bad">{t.sharedGone}</Notice>}
      {!value && !isGone && <LoadingOrFailure error={about.error} />}
      {value && !opened && !isGone && (
        <>
          <p>
            <strong>{kindOf(textOf(value.creation_path))}</strong>
          </p>
          <p class="muted">{fill(t.sharedUntil, { time: endOf(value) })}</p>
          <Failure error={opening.error} />
          <Button class="primary" disabled={opening.isBusy} text={t.sharedShow} onClick={open} />
        </>
      )}
      {opened && <Opened response={opened} onDone={leave} />}
      <Button class="link" text={t.toPage} onClick={leave} />
    </StartFrame>
  );
}

async function lookUp(token: string): Promise<JsonObject> {
  const path = "sys/wrapping/lookup";
  return (await send({ method: "POST", path, body: { token }, token: "", isQuiet: true })).data;
}

function endOf({ creation_time, creation_ttl }: JsonObject): string {
  const endsAtMs = Date.parse(textOf(creation_time)) + numberOf(creation_ttl) * 1000;
  return Number.isNaN(endsAtMs) ? "" : momentText(new Date(endsAtMs).toISOString());
}

/** A description without API paths. */
function kindOf(path: string): string {
  if (path === "sys/wrapping/wrap") return t.sharedOwn;
  if (/^auth\/.*(login|create)/.test(path)) return t.sharedLogin;
  if (/\/issue\//.test(path)) return t.sharedCertificate;
  return /\/(static-)?creds\//.test(path) ? t.sharedAccount : t.sharedSecret;
}

/** Without the metadata of kv version 2. */
function valuesOf({ data }: ApiResponse): JsonObject {
  return isObject(data.data) && isObject(data.metadata) ? data.data : data;
}

function Opened({ response, onDone }: { response: ApiResponse; onDone(): void }) {
  const { client_token } = objectOf(response.body.auth);
  const { isBusy, error, run } = useAction();
  const [isTaken, setTaken] = useState(false);
  useUnsaved(!isTaken);
  const enter = (): Promise<void> =>
    run(async () => {
      await logIn(textOf(client_token), false);
      onDone();
    });
  const values = client_token === undefined ? valuesOf(response) : { token: client_token };
  const json = JSON.stringify(values, null, 2);
  return (
    <section class="panel" aria-label={t.values}>
      <Notice kind="plain">{t.sharedShown}</Notice>
      <ValueList data={values} isShown={client_token === undefined} />
      <Failure error={error} />
      <div class="row">
        {client_token !== undefined && (
          <Button class="primary" disabled={isBusy} text={t.sharedLogIn} onClick={enter} />
        )}
        <Button icon="download" text={t.download} onClick={() => download("shared.json", json)} />
        <CopyButton text={json} label={t.values} isSecret />
        {!isTaken && <Button text={t.storedIt} onClick={() => setTaken(true)} />}
      </div>
    </section>
  );
}

const TIMES = [
  { value: "5m", text: t.fiveMinutes },
  { value: "1h", text: t.oneHour },
  { value: "24h", text: t.oneDay },
  { value: "168h", text: t.oneWeek },
] as const;

interface Created {
  readonly token: string;
  readonly ends: string;
}

interface ShareFormProps {
  /** Requests the shared data in a wrapping token. */
  wrap(ttl: string): Promise<ApiResponse>;
  onCancel?(): void;
  children?: preact.ComponentChildren;
}

export function ShareForm({ wrap, onCancel, children }: ShareFormProps) {
  const [ttl, setTtl] = useState<(typeof TIMES)[number]["value"]>("24h");
  const [made, setMade] = useState<Created | undefined>(undefined);
  const submit = async (): Promise<void> => {
    const { token, creation_time, ttl: seconds } = objectOf((await wrap(ttl)).body.wrap_info);
    const endsAtMs = Date.parse(textOf(creation_time)) + numberOf(seconds) * 1000;
    setMade({ token: textOf(token), ends: momentText(new Date(endsAtMs).toISOString()) });
  };
  return (
    <>
      <SubmitForm
        submit={t.shareMake}
        onSubmit={submit}
        onCancel={onCancel}
        isOpened={onCancel !== undefined}
      >
        {children}
        <Choice label={t.shareFor} value={ttl} options={TIMES} onValue={setTtl} />
      </SubmitForm>
      {made && <CreatedLink made={made} />}
    </>
  );
}

function CreatedLink({ made: { token, ends } }: { made: Created }) {
  const link = linkOf(token);
  const [isCopied, copyNow] = useCopied();
  return (
    <div class="form" role="status">
      <Notice kind="good">{fill(t.shareMade, { time: ends })}</Notice>
      <div class="command">
        <code class="clipped" title={link}>
          {link}
        </code>
        <Button
          class="primary result"
          icon={isCopied ? "check" : "copy"}
          text={isCopied ? t.copied : t.copyLink}
          onClick={() => void copyNow(link, false)}
        />
      </div>
      <NamedSecret name={t.wrappingToken} value={token} />
    </div>
  );
}
