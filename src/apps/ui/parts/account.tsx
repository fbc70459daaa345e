// The current user, the session's remaining time, and UI preferences.
import { useEffect, useReducer, useState } from "preact/hooks";
import { keepForReload, logOut, renew, type Session, session, watchTime } from "../api/session.ts";
import type { Destination } from "../state/destination.ts";
import { findMount } from "../state/find-mount.ts";
import { IDLE_MINUTES, idleMinutes, setIdleMinutes } from "../state/idle-lock.ts";
import { mounts } from "../state/mounts.ts";
import { namespace } from "../state/namespace.ts";
import { useStore } from "../state/store.ts";
import { setTheme, type Theme, theme } from "../state/theme.ts";
import { useAction } from "../state/use-loaded.ts";
import { chooseLanguage, chosenLanguage, LANGUAGES, type Language } from "../texts/language.ts";
import { fill, lengthText, t } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { CopyButton } from "./copy.tsx";
import { Choice } from "./field.tsx";
import { Icon } from "./icon.tsx";
import { Link } from "./link.tsx";
import { useClosing } from "./menu.tsx";
import { Failure } from "./notice.tsx";

const SOON_S = 300;

export function Account() {
  const person = useStore(session);
  const menu = useClosing();
  const [, tick] = useReducer((count: number, _: undefined) => count + 1, 0);
  useEffect(() => {
    const clock = setInterval(() => {
      watchTime();
      tick(undefined);
    }, 1000);
    return () => clearInterval(clock);
  }, []);
  if (!person) return null;
  const left = secondsLeft(person);
  const leftText = left === undefined ? "" : lengthText(left, true);
  // For voice control the accessible name must contain the complete visible text.
  const label = fill(t.accountOf, { name: `${person.name} ${leftText}`.trim() });
  return (
    <details class="menu account" ref={menu}>
      <summary aria-label={label}>
        <Icon name="user" />
        <span class="name">{person.name}</span>{" "}
        {left !== undefined && <span class={left < SOON_S ? "clock soon" : "clock"}>{leftText}</span>}
      </summary>
      <AccountMenu person={person} left={left} />
    </details>
  );
}

function secondsLeft({ endsAtMs }: Session): number | undefined {
  return endsAtMs === undefined ? undefined : Math.max(0, (endsAtMs - performance.now()) / 1000);
}

const THEMES: readonly { value: Theme; text: string }[] = [
  { value: "system", text: t.themeSystem },
  { value: "light", text: t.themeLight },
  { value: "dark", text: t.themeDark },
];

const IDLE_TIMES = IDLE_MINUTES.map((minutes) => ({
  value: String(minutes),
  text: minutes === 0 ? t.never : lengthText(minutes * 60),
}));

function AccountMenu({ person, left }: { person: Session; left: number | undefined }) {
  const { isBusy, error, run } = useAction();
  const [idle, setIdle] = useState(idleMinutes);
  const [method, way = ""] = findMount(useStore(mounts) ?? [], person.createdAt) ?? [];
  // In a child namespace, the same path belongs to another user.
  const isAtHome = useStore(namespace) === person.home;
  return (
    <div class="menu-body">
      <p class="muted">
        {left === undefined ? t.sessionEndless : fill(t.sessionFor, { time: lengthText(left, true) })}
      </p>
      <p class="tags">
        {person.policies.map((policy) => (
          <span class="tag" key={policy}>
            {policy}
          </span>
        ))}
      </p>
      <Failure error={error} />
      {person.isRenewable && <Button disabled={isBusy} text={t.renew} onClick={() => run(renew)} />}
      <div class="row">
        <span>{t.copyToken}</span>
        <CopyButton text={person.token} label={t.token} isSecret />
      </div>
      {isAtHome && method?.type === "userpass" && way.startsWith("login/") && (
        <Link to={`access/${method.path}users/${person.username}/password`}>{t.newPassword}</Link>
      )}
      <Choice label={t.theme} value={theme.value} options={THEMES} onValue={setTheme} />
      <LanguageChoice />
      <Choice
        label={t.lockAfter}
        value={String(idle)}
        options={IDLE_TIMES}
        onValue={(minutes) => {
          setIdleMinutes(Number(minutes));
          setIdle(Number(minutes));
        }}
      />
      <Button text={t.leave} onClick={() => void logOut(false)} />
      {person.name !== "root" && <Button text={t.leaveAndRevoke} onClick={() => void logOut(true)} />}
    </div>
  );
}

const OPTIONS: readonly { value: Language | ""; text: string }[] = [
  { value: "", text: t.languageOfBrowser },
  ...(Object.keys(LANGUAGES) as Language[]).map((value) => ({ value, text: LANGUAGES[value] })),
];

function LanguageChoice() {
  const choose = async (language: Language | ""): Promise<void> => {
    chooseLanguage(language);
    await keepForReload();
    // Translations are loaded only at startup.
    window.location.reload();
  };
  return <Choice label={t.language} value={chosenLanguage()} options={OPTIONS} onValue={choose} />;
}

export const OF_EACH_SCREEN: readonly Destination[] = [
  { text: "renew", icon: "user" },
  { text: "newPassword", icon: "user" },
  { text: "darkColours", icon: "eye", run: () => setTheme("dark") },
  { text: "lightColours", icon: "eye", run: () => setTheme("light") },
  { text: "language", icon: "user" },
  { text: "lockAfter", icon: "user" },
  { text: "commandLine", icon: "tools" },
  { text: "leave", icon: "user" },
];
