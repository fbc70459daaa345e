// Certificates: those that expire soon, issuing one with its files, and revoking one.

import { useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { dataAt, fetchList, hasStatus, listAt } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { download } from "../../parts/download.ts";
import { Switch } from "../../parts/field.tsx";
import { May } from "../../parts/may.tsx";
import { NameList } from "../../parts/name-list.tsx";
import { Failure, LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { ShownOnceSecret } from "../../parts/one-time-secret.tsx";
import { Group } from "../../parts/panel.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, momentText, t } from "../../texts/texts.ts";
import { ValuesView } from "../api/values-view.tsx";
import { expiringIssuers } from "../cluster/expiring-items.ts";
import { ActionForm } from "./action-form.tsx";
import { NewAuthority } from "./new-authority.tsx";
import type { MountPageProps, PartProps } from "./part-props.ts";

const SOON_MS = 7 * 24 * 3600 * 1000;

/** For a mount without a CA. */
export function ExpiringSoon({ mount, base }: MountPageProps) {
  const issuers = useLoaded(() => listAt(`${mount}issuers`), [mount]);
  const ending = useLoaded(
    async () => fetchList({ method: "LIST", path: `${mount}certs/expiring`, isQuiet: true }, sendIfAllowed),
    [mount],
  );
  if (issuers.value && textsOf(issuers.value.keys).length === 0)
    return <NewAuthority mount={mount} base={base} onDone={issuers.reload} />;
  // The full list below already shows the denial, and issuing a certificate needs neither list.
  if (hasStatus(ending.error, 403)) return null;
  const info = objectOf(ending.value?.key_info);
  const tagOf = (ends: string) =>
    ({ text: agoText(ends), kind: Date.parse(ends) - Date.now() < SOON_MS ? "bad" : "plain" }) as const;
  const authorities = expiringIssuers(mount, issuers.value ?? {}, (serial) => serial in info).map(
    ({ name, to, ends }) => ({ name, to, tag: tagOf(ends) }),
  );
  const items = textsOf(ending.value?.keys).flatMap((serial) => {
    const { common_name, role, not_after, is_revoked } = objectOf(info[serial]);
    if (is_revoked === true) return [];
    const tag = tagOf(textOf(not_after));
    return [{ name: textOf(common_name) || serial, more: textOf(role), to: `${base}cert/${serial}`, tag }];
  });
  return (
    <Group title={t.endingSoon}>
      {!ending.value && <LoadingOrFailure error={ending.error} />}
      {ending.value && (
        <NameList
          items={[...authorities, ...items]}
          label={t.endingSoon}
          icon="certificate"
          empty={t.noneEnding}
        />
      )}
    </Group>
  );
}

/** The two API paths of a role for new certificates. */
const WAYS = [
  { value: "issue", text: t.withNewKey },
  { value: "sign", text: t.fromRequest },
] as const;

export function IssueCertificate({ mount, name }: PartProps) {
  const [way, setWay] = useState<(typeof WAYS)[number]["value"]>("issue");
  return (
    <>
      <Switch label={t.newCertificate} value={way} options={WAYS} onValue={setWay} />
      <ActionForm
        key={way}
        mount={mount}
        type="pki"
        template={`${way}/{role}`}
        values={{ role: name }}
        title={t.newCertificate}
        action={t.issue}
        show={(response: ApiResponse) => <CertificateFiles data={response.data} />}
      />
    </>
  );
}

/** The certificate's own path has fewer details, so this lists from just before its serial number. */
async function knownOf(mount: string, serial: string): Promise<JsonObject> {
  const data = await listAt(`${mount}certs/detailed`, { after: serial.slice(0, -1), limit: "1" });
  return objectOf(objectOf(data.key_info)[serial]);
}

export const SERIAL = /^[\da-f]{2}([:-][\da-f]{2})*$/i;

/** The name of the certificate or issuer at this path, which has only a serial number or an ID. */
export async function titleOf(mount: string, rest: string): Promise<string> {
  const [, folder, id = ""] = /^(cert|issuer)\/([^/]+)$/.exec(rest) ?? [];
  if (folder === "issuer") return textOf((await dataAt(mount + rest)).issuer_name);
  return SERIAL.test(id) ? textOf((await knownOf(mount, id)).common_name) : "";
}

export function CertificateScreen({ mount, name: serial }: PartProps) {
  const known = useLoaded(() => knownOf(mount, serial), [mount, serial]);
  const found = useLoaded(
    async () => (await send({ method: "GET", path: `${mount}cert/${serial}` })).data,
    [mount, serial],
  );
  const { isBusy, error, run } = useAction();
  const revokedAt = textOf(found.value?.revocation_time_rfc3339);
  const name = textOf(known.value?.common_name) || serial;
  const revoke = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.revokeCertificateQuestion, { name }), t.revoke))) return;
      await send({ method: "POST", path: `${mount}revoke`, body: { serial_number: serial } });
      found.reload();
    });
  return (
    <section class="panel" aria-label={name}>
      <div class="panel-head">
        <h2>{t.certificateFile}</h2>
        <div class="actions">
          {found.value && (
            <Button
              icon="download"
              text={t.certificateFile}
              onClick={() => download(`${name}.pem`, textOf(found.value?.certificate))}
            />
          )}
          {found.value && revokedAt === "" && (
            <May to={["write"]} at={`${mount}revoke`}>
              <Button class="danger" disabled={isBusy} text={t.revoke} onClick={revoke} />
            </May>
          )}
        </div>
      </div>
      <Failure error={error ?? known.error ?? found.error} />
      {revokedAt !== "" && <Notice kind="bad">{fill(t.revokedAt, { time: momentText(revokedAt) })}</Notice>}
      {known.value && <ValuesView data={{ serial_number: serial, ...known.value }} />}
    </section>
  );
}

const P12 =
  "openssl pkcs12 -export -in certificate.pem -inkey key.pem -certfile chain.pem -out certificate.p12";

/** A certificate that was issued for a CSR has no private key. */
function CertificateFiles({ data }: { data: JsonObject }) {
  const [certificate, key] = [textOf(data.certificate), textOf(data.private_key)];
  const chain = textsOf(data.ca_chain ?? [data.issuing_ca]).join("\n");
  const whole = [key, certificate, chain].filter(Boolean).join("\n");
  const files = [
    [t.certificateFile, "certificate.pem", certificate],
    [t.keyFile, "key.pem", key],
    [t.chainFile, "chain.pem", chain],
    [t.wholeFile, "bundle.pem", whole],
  ] as const;
  const ends = new Date(Number(textOf(data.expiration)) * 1000);
  return (
    <div class="form" role="status">
      <Notice kind="good">
        {Number.isNaN(ends.getTime())
          ? t.issued
          : fill(t.issuedUntil, { time: momentText(ends.toISOString()), serial: textOf(data.serial_number) })}
      </Notice>
      <div class="row">
        {files
          .filter(([, , content]) => content !== "")
          .map(([text, name, content]) => (
            <Button
              key={name}
              icon="download"
              text={text}
              onClick={() => download(name, `${content.trim()}\n`)}
            />
          ))}
      </div>
      {key !== "" && (
        <>
          <ShownOnceSecret name={t.keyFile} value={key} file="key.pem" />
          <p class="hint">{t.p12Hint}</p>
          <div class="command">
            <code>{P12}</code>
            <CopyButton text={P12} label={P12} />
          </div>
        </>
      )}
    </div>
  );
}
