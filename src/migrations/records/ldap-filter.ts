/** The start of a group, a whole comparison, or one character. A value has parentheses only as escapes. */
const TOKEN = /\([&|!]|\([^()]+\)|./gs;
const GROUP_START = /^\([&|!]$/;

/**
 * Stored filters may lack their last closing parentheses, or end a negation with another character, such as
 * a space. The library rejects both.
 */
export function withClosedGroups(text: string): string {
  const open: string[] = [];
  let closed = "";
  for (const [token] of text.matchAll(TOKEN)) {
    const endsNegation = token.length === 1 && open.at(-1) === "(!" && closed.endsWith(")");
    const endsGroup = token === ")" || endsNegation;
    if (endsGroup) open.pop();
    else if (GROUP_START.test(token)) open.push(token);
    closed += endsGroup ? ")" : token;
  }
  return closed.endsWith(")") ? closed + ")".repeat(open.length) : closed;
}
