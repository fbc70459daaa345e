// Templates of kubernetes-external-secrets are JavaScript between <% and %>, as lodash has them
// (https://lodash.com/docs#template). This compiles such a text to one function; script-engine.ts runs it.

/** Code, a value, a value with its HTML escaped, or a value as in a template literal. */
const PARTS = /<%([-=]?)([\s\S]+?)%>|\$\{([^}]*)\}/g;

export function isScriptTemplate(text: string): boolean {
  return text.search(PARTS) >= 0;
}

/** @returns the source of a function of `data` */
export function scriptOf(text: string): string {
  const lines: string[] = [];
  let end = 0;
  const literal = (until: number) => {
    if (until > end) lines.push(`__out += ${JSON.stringify(text.slice(end, until))};`);
  };
  for (const part of text.matchAll(PARTS)) {
    literal(part.index);
    const [whole, mark, code = "", value = code] = part;
    // Surrounded by newlines, since it may end with a comment.
    if (mark === "") lines.push(`\n${code}\n;`);
    else lines.push(`__out += __text(\n${value}\n${mark === "-" ? ", _.escape" : ""});`);
    end = part.index + whole.length;
  }
  literal(text.length);
  return `(function (data) {
let __out = "";
const __text = (value, change = String) => value === null || value === undefined ? "" : change(value);
const print = (...values) => { __out += values.join(""); };
${lines.join("\n")}
return __out;
})`;
}
