// A policy can allow reading an item without allowing its list.
import { useState } from "preact/hooks";
import { hasStatus } from "../api/read.ts";
import { fitsInPath } from "../screens/identity/names.ts";
import { addressOf } from "../state/place.ts";
import { t } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { Field, Form } from "./field.tsx";
import { leave } from "./link.tsx";
import { LoadingOrFailure, messageOf, Notice, WayOn } from "./notice.tsx";

/** `to` returns the item's screen below /ui/. */
type Target = { to(name: string): string } | { onOpen(name: string): void };

/** Stands in for a list that is loading, has failed or is denied. */
export function MissingList({ error, ...target }: { error: unknown } & Target) {
  if (!hasStatus(error, 403)) return <LoadingOrFailure error={error} />;
  return (
    <>
      <Notice kind="plain">
        <p>{messageOf(error)}</p>
        <WayOn error={error} />
      </Notice>
      <OpenByName {...target} />
    </>
  );
}

export function OpenByName(target: Target) {
  const [typed, setTyped] = useState("");
  const [error, setError] = useState<string | undefined>(undefined);
  const open = (): void => {
    const name = typed.trim().replace(/^\/+/, "");
    if (name === "") setError(t.nameMissing);
    else if (!fitsInPath(name.replace(/\/$/, ""))) setError(t.nameNotInPath);
    else if ("to" in target) void leave(addressOf(target.to(name)));
    else target.onOpen(name);
  };
  const change = (value: string): void => {
    setTyped(value);
    setError(undefined);
  };
  return (
    <Form onSubmit={open}>
      <div class="open-by-name">
        <Field label={t.openByName} value={typed} onValue={change} error={error} isCode />
        <Button type="submit" text={t.open} />
      </div>
    </Form>
  );
}
