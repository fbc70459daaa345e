// Names and values of the API. Values that may be secret are hidden at first.
import { useState } from "preact/hooks";
import { isObject, type JsonObject, textOf, textsOf } from "../../api/json.ts";
import { Button, IconButton } from "../../parts/button.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { download } from "../../parts/download.ts";
import { WithApiName } from "../../parts/field.tsx";
import { Masked } from "../../parts/masked.tsx";
import { PolicyLinks } from "../../parts/policy-links.tsx";
import { labelOf } from "../../texts/api-name.tsx";
import { agoText, fill, lengthText, momentText, sizeText, t } from "../../texts/texts.ts";
import { showsZero } from "./field-values.ts";
import type { ApiField } from "./open-api.ts";

const SECRET =
  /(password|passphrase|secret|private|token$|plaintext|credential|_key$|jwt$|^(key|otp|code|barcode|backup|bindpass)$)/i;
const SECRET_TEXT = /PRIVATE KEY-----|^otpauth:|^(hv)?[sbr]\.[\w-]{24}/;
/** Exported keys and key shares. Lists of names and of key versions are also called `keys`. */
const KEYS = /^(recovery_)?keys(_base64)?$/;
const ENCODED = /^[\w+/=]{24,}$/;
/** Names that look secret, but are not. */
const OPEN = /(public|_type|_policies|accessor|secret_id_(ttl|num_uses|bound_cidrs)|local_secret)/i;
const LENGTH = /(^|_)(ttl|period|lease|duration|timeout)$/;
const SIZE = /_(space|bytes)$/;
/** Settings that name a key or a policy. */
const REFERENCE = /^key$|_(policy|field|name)$/;
const SECONDS = /(^|_)(time|expiration)$/;
const TIME = /^\d{4}-\d\d-\d\dT\d\d:/;

/** Whether the value, or part of it, may be secret. A secret's data can have any key names. */
function isSecret(name: string, value: unknown): boolean {
  if (SECRET_TEXT.test(textOf(value))) return true;
  if (KEYS.test(name) && Object.values(value ?? {}).some((one) => ENCODED.test(textOf(one)))) return true;
  if (Array.isArray(value)) return value.some((one) => isObject(one) && isSecret("", one));
  if (isObject(value)) return name === "data" || Object.entries(value).some(([of, one]) => isSecret(of, one));
  return typeof value === "string" && value !== "" && SECRET.test(name) && !OPEN.test(name);
}

interface ValuesViewProps {
  data: JsonObject;
  /** Whether all values are secret, whatever their names are. */
  areSecret?: boolean;
  /** Shows the API's names instead of labels. */
  isPlain?: boolean;
  /** Shows values as they were sent, not as dates, sizes or durations. */
  isLiteral?: boolean;
  /** Whether they were just created, so that the first secret is the main result. */
  areResult?: boolean;
  /** For settings: the mount type, and the fields that write them. */
  type?: string | undefined;
  fields?: readonly ApiField[];
}

export function ValuesView(props: ValuesViewProps) {
  const { data, areSecret = false, isPlain = false, isLiteral = false, areResult, type, fields = [] } = props;
  // Secret keys are user-defined, so they get no labels.
  const hasOwnNames = isPlain || areSecret;
  const entries = Object.entries(data).filter(([, value]) => value !== null && value !== "");
  if (entries.length === 0) return <p class="muted">{t.emptyAnswer}</p>;
  const [result] = (areResult && entries.find(([name, value]) => isSecret(name, value))) || [];
  return (
    <dl class="values">
      {entries.map(([given, value]) => {
        const secret = fields.find(
          (one) => (one.isSensitive || one.hasKeepFlag) && `${one.name}_set` === given,
        );
        const name = secret?.name ?? given;
        const field = fields.find((one) => one.name === name);
        // A token lookup returns the token as `id`, and a custom ID has no prefix.
        const isToken = name === "id" && "accessor" in data && "policies" in data;
        return (
          <div key={given}>
            <dt>{hasOwnNames ? <span class="code">{name}</span> : <Term name={name} type={type} />}</dt>
            <dd>
              {secret ? (
                <span class="value">{value === true ? t.secretIsSet : t.asItIs}</span>
              ) : (
                <Value
                  {...{ name, value, field, isLiteral }}
                  areSecret={areSecret || isToken}
                  isResult={name === result}
                />
              )}
            </dd>
          </div>
        );
      })}
    </dl>
  );
}

interface ValueProps {
  name: string;
  value: unknown;
  field: ApiField | undefined;
  areSecret: boolean;
  isLiteral: boolean;
  isResult: boolean;
}

function Value({ name, value, field, areSecret, isLiteral, isResult }: ValueProps) {
  const isReference = field?.isSensitive === false && REFERENCE.test(name);
  const isShown = !areSecret && (isReference || !isSecret(name, value));
  if (isShown && isLiteral)
    return (
      <span class="code value">{typeof value === "string" ? value : JSON.stringify(value, null, 2)}</span>
    );
  if (isShown) return <PlainValue name={name} value={field?.isDuration ? lengthOf(value) : value} />;
  const text = isObject(value) ? JSON.stringify(value, null, 2) : textOf(value);
  return <Masked name={name} value={text} isResult={isResult} />;
}

function Term({ name, type }: { name: string; type: string | undefined }) {
  const label = labelOf({ name, type });
  if (label === name) return name;
  return (
    <WithApiName name={name} label={label}>
      <span>{label}</span>
    </WithApiName>
  );
}

function lengthOf(value: unknown): unknown {
  return typeof value === "number" && value > 0 ? lengthText(value) : value;
}

/** Longer values were probably generated, and can be copied. */
const TYPED_LETTERS = 12;

function PlainValue({ name, value }: { name: string; value: unknown }) {
  if (/(?<!remote_|inline_)policies$/.test(name) && Array.isArray(value))
    return <PolicyLinks policies={textsOf(value)} />;
  const shown = <span class="code value">{shownValue(name, value)}</span>;
  const text = Array.isArray(value) ? linesOf(value) : value;
  if (typeof text !== "string" || text.length < TYPED_LETTERS || TIME.test(text)) return shown;
  return (
    <div class="masked">
      {shown}
      {text.startsWith("-----BEGIN") && (
        <IconButton
          icon="download"
          title={t.download}
          label={`${t.download}: ${name}`}
          onClick={() => download(`${name}.pem`, `${text.trim()}\n`)}
        />
      )}
      <CopyButton text={text} label={name} />
    </div>
  );
}

function linesOf(list: readonly unknown[]): string {
  return textsOf(list)
    .map((one) => one.trim())
    .join("\n");
}

function shownValue(name: string, value: unknown): string {
  if (typeof value === "number" && value > 0 && LENGTH.test(name)) return lengthText(value);
  if (typeof value === "number" && value > 0 && SIZE.test(name)) return sizeText(value);
  if (typeof value === "string" && TIME.test(value)) return `${momentText(value)} (${agoText(value)})`;
  if (isTime(value) && SECONDS.test(name)) return secondsText(Number(value));
  if (Array.isArray(value) && value.every((one) => typeof one !== "object")) {
    return (linesOf(value).includes("-----BEGIN") ? linesOf(value) : value.join(", ")) || "—";
  }
  if (isObject(value) && Object.values(value).every(isTime)) {
    const times = Object.entries(value).map(([of, time]) => `${of}: ${secondsText(Number(time))}`);
    return times.join("\n") || "—";
  }
  return typeof value === "object" ? JSON.stringify(value, null, 2) : textOf(value);
}

/** Seconds since 1970, as transit returns for each version of a key. */
function isTime(value: unknown): boolean {
  return typeof value === "number" && value > 1e9;
}

function secondsText(seconds: number): string {
  return momentText(new Date(seconds * 1000).toISOString());
}

/** The default value of most settings: none, empty or false. */
function isUnset(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.keys(value).length === 0;
  return !value;
}

interface SettingsViewProps extends Pick<ValuesViewProps, "data" | "areSecret" | "type"> {
  /** Provide the default values. */
  fields: readonly ApiField[];
}

/** Shows the values that were set, and the defaults on request. */
export function SettingsView({ data, fields, type, areSecret = false }: SettingsViewProps) {
  const [isWhole, setWhole] = useState(false);
  const isSet = ([name, value]: [string, unknown]): boolean => {
    const field = fields.find((one) => one.name === name);
    if (field?.byDefault !== undefined) return JSON.stringify(value) !== JSON.stringify(field.byDefault);
    return value === 0 && field ? showsZero(field) : !isUnset(value);
  };
  // Some responses have a placeholder instead of a secret. The keys of a KV secret are user-defined.
  const entries = Object.entries(data).filter(([name]) => areSecret || data[`${name}_set`] !== true);
  const set = entries.filter(isSet);
  const hidden = entries.length - set.length;
  return (
    <>
      {(isWhole || set.length > 0) && (
        <ValuesView data={Object.fromEntries(isWhole ? entries : set)} {...{ areSecret, type, fields }} />
      )}
      {set.length === 0 && !isWhole && <p class="muted">{t.allUnset}</p>}
      {hidden > 0 && (
        <p>
          <Button
            class="link"
            aria-expanded={isWhole}
            text={isWhole ? t.showSet : fill(t.showUnset, { count: hidden })}
            onClick={() => setWhole(!isWhole)}
          />
        </p>
      )}
    </>
  );
}
