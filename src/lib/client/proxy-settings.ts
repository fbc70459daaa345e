// The proxies that the environment names. Their rules are in proxy.ts, which only clients with a proxy load.
import { setting } from "./environment.ts";

export interface ProxySettings {
  /** Addresses of proxies. Without a scheme, http:// is meant. */
  readonly http?: string | undefined;
  readonly https?: string | undefined;
  /** NO_PROXY. If it is set, even to "", loopback addresses bypass the proxy. */
  readonly except?: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** Loopback addresses bypass the proxy, as in Go. */
export function proxyOfEnvironment(environment: Environment): ProxySettings {
  const variable = (name: string) => environment[name] || environment[name.toLowerCase()];
  return {
    http: variable("HTTP_PROXY"),
    https: variable("HTTPS_PROXY"),
    except: variable("NO_PROXY") ?? "",
  };
}

/** A proxy that is set specifically for Vault clients takes every request. */
export function proxyToVault(environment: Environment): ProxySettings {
  const own = setting(environment, "PROXY_ADDR") ?? setting(environment, "HTTP_PROXY");
  return own === undefined ? proxyOfEnvironment(environment) : { http: own, https: own };
}
