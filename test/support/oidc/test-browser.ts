// A browser without a window: it keeps cookies, follows redirects and fills in the provider's forms.

/** Where a login ends: the address that leads back, with what is posted there, or a page without a form. */
export interface Arrival {
  readonly url: URL;
  readonly posted: Readonly<Record<string, string>> | undefined;
  readonly page: string;
}

const ENTITIES: Readonly<Record<string, string>> = {
  "&amp;": "&",
  "&quot;": '"',
  "&#39;": "'",
  "&lt;": "<",
  "&gt;": ">",
};
const unescaped = (text: string) =>
  text.replace(/&(amp|quot|#39|lt|gt);/g, (entity) => ENTITIES[entity] ?? "");
const MAX_PAGES = 20;

/** Logs in as `user` at the provider whose address `start` is. */
export async function logInByBrowser(start: string, user: string): Promise<Arrival> {
  const { origin } = new URL(start);
  const cookies = new Map<string, string>();
  let at = new URL(start);
  let form: URLSearchParams | undefined;
  for (let pages = 0; pages < MAX_PAGES; pages++) {
    const response: Response = await fetch(at, {
      method: form ? "POST" : "GET",
      redirect: "manual",
      headers: { cookie: [...cookies].map((pair) => pair.join("=")).join("; ") },
      ...(form && { body: form }),
    });
    for (const cookie of response.headers.getSetCookie()) {
      const [name = "", value = ""] = (cookie.split(";")[0] ?? "").split(/=(.*)/s);
      cookies.set(name, value);
    }
    const page = await response.text();
    if (response.status >= 400)
      throw new Error(`the provider answers ${response.status}: ${page.replace(/<style>.*?<\/style>/s, "")}`);
    const location = response.headers.get("location");
    form = undefined;
    if (location !== null) at = new URL(location, at);
    else {
      const filled = fillForm(page, user);
      if (!filled) return { url: at, posted: undefined, page };
      at = new URL(filled.action, at);
      if (at.origin !== origin) return { url: at, posted: Object.fromEntries(filled.fields), page };
      form = filled.fields;
    }
    if (at.origin !== origin) return { url: at, posted: undefined, page };
  }
  throw new Error(`the login does not end: ${at.pathname}`);
}

function fillForm(page: string, user: string): { action: string; fields: URLSearchParams } | undefined {
  const [, tag = "", content = ""] = /<form([^>]*)>([\s\S]*?)<\/form>/.exec(page) ?? [];
  const [, action] = /action="([^"]*)"/.exec(tag) ?? [];
  if (action === undefined) return undefined;
  const fields = new URLSearchParams();
  for (const [, input = ""] of content.matchAll(/<input([^>]*)>/g)) {
    const [, name] = /name="([^"]*)"/.exec(input) ?? [];
    const [, value = ""] = /value="([^"]*)"/.exec(input) ?? [];
    if (name === "login" || name === "username") fields.set(name, user);
    else if (name === "password") fields.set(name, "any");
    else if (name) fields.set(name, unescaped(value));
  }
  return { action: unescaped(action), fields };
}
