// Components that are shown only to users with the required capabilities.

import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { session } from "../api/session.ts";
import { loadCapabilities, mayDo, rights } from "../state/capabilities.ts";
import { accessFor, type Destination, type Right } from "../state/destination.ts";
import { place } from "../state/place.ts";
import { useStore } from "../state/store.ts";
import { useChangeCount } from "../state/use-loaded.ts";
import { Button } from "./button.tsx";

interface MayProps {
  to: Parameters<typeof mayDo>[1];
  /** An API path; with a trailing slash it stands for any name below it. */
  at: string;
  children: ComponentChildren;
}

export function May({ to, at, children }: MayProps) {
  return useMay(to, at) ? <>{children}</> : null;
}

/** @returns `undefined` until the server has responded */
export function useMay(to: MayProps["to"], at: string): boolean | undefined {
  const response = useStore(rights).get(at);
  const token = useStore(session)?.token;
  useEffect(() => loadCapabilities(at), [at, token]);
  return response && mayDo(response.capabilities, to);
}

/** The screens that the session may use. */
export function useOffered<T extends Destination>(all: readonly T[]): readonly T[] {
  const [known, person] = [useStore(rights), useStore(session)];
  // Policies can change, so outdated capabilities are loaded again on each screen.
  useEffect(() => {
    for (const { at } of all.flatMap((one) => (one.Screen && accessFor(one)) || [])) loadCapabilities(at);
  }, [person?.token, useStore(place), all]);
  const isGranted = ({ at, to }: Right): boolean => mayDo(known.get(at)?.capabilities, to);
  return all.filter(
    (one) => one.Screen && !(one.isOfRoot && person?.home) && (accessFor(one)?.some(isGranted) ?? true),
  );
}

interface AddButtonProps {
  /** The API path that creates the item. The button requires write access to it. */
  at: string;
  text: string;
  isMain?: boolean;
  onClick(): void;
}

export function AddButton({ at, isMain = false, ...button }: AddButtonProps) {
  return (
    <May to={["write"]} at={at}>
      <Button class={isMain ? "primary" : ""} icon="add" {...button} />
    </May>
  );
}

interface QuestionProps {
  title: string;
  /** The API path that provides the data, and the capabilities needed to read it. */
  at: string;
  to?: Parameters<typeof May>[0]["to"];
  children(): preact.JSX.Element;
}

export function Question({ title, at, to = ["read"], children }: QuestionProps) {
  const [isOpen, setOpen] = useState(false);
  const changeCount = useChangeCount();
  return (
    <May to={to} at={at}>
      <details class="panel" onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>{title}</summary>
        {isOpen && (
          <div key={changeCount} class="form">
            {children()}
          </div>
        )}
      </details>
    </May>
  );
}
