// Known services: API hosts, credential placement and format, and environment variables.

export type Place = "header" | "basic" | "query" | "path" | "aws";

export interface Template {
  readonly hosts: readonly string[];
  readonly place?: Place;
  readonly placeName?: string;
  readonly placeFormat?: string;
  readonly username?: string;
  readonly variables: readonly string[];
  /** Placeholder prefix and length: applications reject malformed keys. */
  readonly form?: { readonly start: string; readonly length: number };
}

const form = (start: string, length: number) => ({ start, length });
const ownHeader = (placeName: string) => ({ placeName, placeFormat: "{credential}" });
const WITHOUT_SCHEME = ownHeader("Authorization");

export const TEMPLATES: Readonly<Record<string, Template>> = {
  anthropic: {
    hosts: ["api.anthropic.com"],
    // Current SDKs send the key as a bearer token.
    ...ownHeader("x-api-key, Authorization"),
    variables: ["ANTHROPIC_API_KEY"],
    form: form("sk-ant-api03-", 108),
  },
  aws: {
    hosts: ["*.amazonaws.com"],
    place: "aws",
    variables: ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"],
    form: form("AKIA", 20),
  },
  cloudflare: { hosts: ["api.cloudflare.com"], variables: ["CLOUDFLARE_API_TOKEN"] },
  cohere: { hosts: ["api.cohere.com"], variables: ["CO_API_KEY"] },
  deepseek: { hosts: ["api.deepseek.com"], variables: ["DEEPSEEK_API_KEY"], form: form("sk-", 35) },
  gemini: {
    hosts: ["generativelanguage.googleapis.com"],
    ...ownHeader("x-goog-api-key"),
    variables: ["GEMINI_API_KEY", "GOOGLE_API_KEY"],
    form: form("AIza", 39),
  },
  github: {
    // Not codeload.github.com: archives redirect to it with a temporary link, and clients send no token
    // there.
    hosts: ["api.github.com", "uploads.github.com", "github.com"],
    variables: ["GITHUB_TOKEN", "GH_TOKEN"],
    form: form("ghp_", 40),
  },
  gitlab: {
    hosts: ["gitlab.com"],
    // Git uses the second header.
    ...ownHeader("PRIVATE-TOKEN, Authorization"),
    variables: ["GITLAB_TOKEN"],
    form: form("glpat-", 26),
  },
  groq: { hosts: ["api.groq.com"], variables: ["GROQ_API_KEY"], form: form("gsk_", 56) },
  huggingface: {
    hosts: ["huggingface.co", "router.huggingface.co"],
    variables: ["HF_TOKEN"],
    form: form("hf_", 37),
  },
  linear: {
    hosts: ["api.linear.app"],
    ...WITHOUT_SCHEME,
    variables: ["LINEAR_API_KEY"],
    form: form("lin_api_", 48),
  },
  mistral: { hosts: ["api.mistral.ai", "api.eu.mistral.ai"], variables: ["MISTRAL_API_KEY"] },
  notion: { hosts: ["api.notion.com"], variables: ["NOTION_TOKEN"], form: form("ntn_", 50) },
  npm: { hosts: ["registry.npmjs.org"], variables: ["NPM_TOKEN"], form: form("npm_", 40) },
  openai: { hosts: ["api.openai.com"], variables: ["OPENAI_API_KEY"], form: form("sk-", 51) },
  openrouter: {
    hosts: ["openrouter.ai"],
    variables: ["OPENROUTER_API_KEY"],
    form: form("sk-or-v1-", 73),
  },
  perplexity: { hosts: ["api.perplexity.ai"], variables: ["PERPLEXITY_API_KEY"], form: form("pplx-", 53) },
  pypi: {
    hosts: ["upload.pypi.org"],
    place: "basic",
    username: "__token__",
    variables: ["TWINE_PASSWORD", "UV_PUBLISH_TOKEN"],
    form: form("pypi-", 179),
  },
  sendgrid: {
    hosts: ["api.sendgrid.com", "api.eu.sendgrid.com"],
    variables: ["SENDGRID_API_KEY"],
    form: form("SG.", 69),
  },
  sentry: {
    hosts: ["sentry.io", "us.sentry.io", "de.sentry.io"],
    variables: ["SENTRY_AUTH_TOKEN"],
    form: form("sntrys_", 71),
  },
  slack: { hosts: ["slack.com"], variables: ["SLACK_BOT_TOKEN"], form: form("xoxb-", 57) },
  // A "test" prefix would suggest that no real money moves.
  stripe: {
    hosts: ["api.stripe.com", "files.stripe.com", "connect.stripe.com", "meter-events.stripe.com"],
    variables: ["STRIPE_API_KEY"],
    form: form("sk_live_", 107),
  },
  tavily: { hosts: ["api.tavily.com"], variables: ["TAVILY_API_KEY"], form: form("tvly-", 41) },
  telegram: {
    hosts: ["api.telegram.org"],
    place: "path",
    placeFormat: "/bot{credential}/, /file/bot{credential}/",
    variables: ["TELEGRAM_BOT_TOKEN"],
    form: form("1000000000:", 46),
  },
  vercel: { hosts: ["api.vercel.com"], variables: ["VERCEL_TOKEN"] },
  xai: { hosts: ["api.x.ai"], variables: ["XAI_API_KEY"], form: form("xai-", 84) },
};
