// The proxies that the environment names. Their rules are in proxy.ts, which only clients with a proxy load.

export interface ProxySettings {
  /** Addresses of proxies. Without a scheme, http:// is meant. */
  readonly http?: string | undefined;
  readonly https?: string | undefined;
  /** The value of NO_PROXY. If set, even to nothing, this machine's own addresses are reached directly. */
  readonly except?: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** This machine's own addresses are reached directly, as Go's programs do. */
export function proxyOfEnvironment(environment: Environment): ProxySettings {
  const variable = (name: string) => environment[name] || environment[name.toLowerCase()];
  return {
    http: variable("HTTP_PROXY"),
    https: variable("HTTPS_PROXY"),
    except: variable("NO_PROXY") ?? "",
  };
}

/** For clients of Vault: a proxy that was named for them alone takes every request. */
export function proxyToVault(environment: Environment): ProxySettings {
  const names = ["BAO_PROXY_ADDR", "VAULT_PROXY_ADDR", "BAO_HTTP_PROXY", "VAULT_HTTP_PROXY"];
  const own = names.map((name) => environment[name]).find(Boolean);
  return own === undefined ? proxyOfEnvironment(environment) : { http: own, https: own };
}
