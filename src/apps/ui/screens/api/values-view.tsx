// Names and values of the API. Values that may be secret are hidden at first.
import { useState } from "preact/hooks";
import { isObject, type JsonObject, textOf, textsOf } from "../../api/json.ts";
import { Button, IconButton } from "../../parts/button.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { download } from "../../parts/download.ts";
import { Masked } from "../../parts/masked.tsx";
import { PolicyLinks } from "../../parts/policy-links.tsx";
import { ApiName } from "../../texts/api-name.tsx";
import { agoText, fill, lengthText, momentText, t } from "../../texts/texts.ts";
import type { ApiField } from "./open-api.ts";

const SECRET = /(password|passphrase|secret|private|token$|plaintext|credential|_key$|^key$|^otp$|^code$)/i;
/** Names that look secret, but are not. */
const OPEN = /(public|_type|_policies|accessor|secret_id_(ttl|num_uses|bound_cidrs)|local_secret)/i;
const LENGTH = /(^|_)(ttl|period|lease|duration|timeout)$/;
const SECONDS = /(^|_)(time|expiration)$/;
const TIME = /^\d{4}-\d\d-\d\dT\d\d:/;

/** Whether the value, or part of it, may be secret. A secret's data can have any key names. */
function isSecret(name: string, value: unknown): boolean {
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
  /** Whether they were just created, so that the first secret is the main result. */
  areResult?: boolean;
}

export function ValuesView({ data, areSecret = false, isPlain = false, areResult }: ValuesViewProps) {
  // Secret keys are user-defined, so they get no labels.
  const hasOwnNames = isPlain || areSecret;
  const entries = Object.entries(data).filter(([, value]) => value !== null && value !== "");
  if (entries.length === 0) return <p class="muted">{t.emptyAnswer}</p>;
  const [result] = (areResult && entries.find(([name, value]) => isSecret(name, value))) || [];
  return (
    <dl class="values">
      {entries.map(([name, value]) => (
        <div key={name}>
          <dt>{hasOwnNames ? <span class="code">{name}</span> : <ApiName name={name} />}</dt>
          <dd>
            {areSecret || isSecret(name, value) ? (
              <Masked
                name={name}
                value={isObject(value) ? JSON.stringify(value, null, 2) : textOf(value)}
                isResult={name === result}
              />
            ) : name.endsWith("policies") && Array.isArray(value) ? (
              <PolicyLinks policies={textsOf(value)} />
            ) : (
              <PlainValue name={name} value={value} />
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

/** Longer values were probably generated, and can be copied. */
const TYPED_LETTERS = 12;

function PlainValue({ name, value }: { name: string; value: unknown }) {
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

interface SettingsViewProps extends Pick<ValuesViewProps, "data" | "areSecret"> {
  /** Provide the default values. */
  fields: readonly ApiField[];
}

/** Shows the values that were set, and the defaults on request. */
export function SettingsView({ data, fields, areSecret = false }: SettingsViewProps) {
  const [isWhole, setWhole] = useState(false);
  const isSet = ([name, value]: [string, unknown]): boolean => {
    const byDefault = fields.find((field) => field.name === name)?.byDefault;
    return byDefault === undefined ? !isUnset(value) : JSON.stringify(value) !== JSON.stringify(byDefault);
  };
  const entries = Object.entries(data);
  const set = entries.filter(isSet);
  const hidden = entries.length - set.length;
  return (
    <>
      {(isWhole || set.length > 0) && (
        <ValuesView data={isWhole ? data : Object.fromEntries(set)} areSecret={areSecret} />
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
