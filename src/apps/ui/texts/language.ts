// The UI language: the browser's, or the user's choice.

/** Names in their own language. Each but English has a file of texts that is loaded when needed. */
export const LANGUAGES = {
  en: "English",
  de: "Deutsch",
  es: "Español",
  fr: "Français",
  ja: "日本語",
  zh: "中文",
} as const;

export type Language = keyof typeof LANGUAGES;

const STORAGE_KEY = "coffer-language";
/** Tests use the texts without a browser. */
const isInBrowser = typeof document !== "undefined";

function known(tag: string): Language | undefined {
  const [base = ""] = tag.toLowerCase().split("-");
  return Object.hasOwn(LANGUAGES, base) ? (base as Language) : undefined;
}

const wanted: readonly string[] = isInBrowser ? navigator.languages : [];

/** Empty for the browser's language. */
export function chosenLanguage(): Language | "" {
  return (isInBrowser && known(window.localStorage.getItem(STORAGE_KEY) ?? "")) || "";
}

export function chooseLanguage(language: Language | ""): void {
  window.localStorage.setItem(STORAGE_KEY, language);
}

export const language: Language =
  chosenLanguage() || (wanted.map(known).find((one) => one !== undefined) ?? "en");

/** The locale for dates and numbers, since English texts are used for several countries. */
export const locale = wanted.find((tag) => known(tag) === language) ?? language;
