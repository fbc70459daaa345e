// The operator between two servers that a test controls: the API of a Kubernetes, and a Vault with an ExternalSecret's secret `kv/db`.
import { legacySettings } from "#apps/kubernetes/operator/legacy/legacy-settings.ts";
import { Operator } from "#apps/kubernetes/operator/operator.ts";
import { FakeResources } from "#test/fakes/fake-resources.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { FakeSecrets } from "#test/fakes/fake-vault-of-secrets.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const SHOP = "namespaces/shop";
export const RESOURCES = `/apis/external-secrets.io/v1/${SHOP}/externalsecrets`;
export const SECRETS = `/api/v1/${SHOP}/secrets`;
export const STORES = `/apis/external-secrets.io/v1/${SHOP}/secretstores`;

export class OperatorStage implements AsyncDisposable {
  readonly cluster: FakeResources;
  readonly secrets: FakeSecrets;
  readonly vault: FakeVault;
  readonly logger = recordingLogger();
  readonly operator: Operator;
  isLeading = true;

  private constructor(cluster: FakeResources, secrets: FakeSecrets, vault: FakeVault) {
    this.cluster = cluster;
    this.secrets = secrets;
    this.vault = vault;
    const login = { path: "userpass", username: "app", secretRef: { name: "login", key: "password" } };
    cluster.put(`${SECRETS}/login`, { data: { password: "cDRzcw==" } });
    cluster.put(`${SECRETS}/authority`, { data: { "ca.crt": "" } });
    this.addStore("coffer", vault.address, { userPass: login });
    this.operator = this.another();
  }

  another(): Operator {
    return new Operator({
      cluster: this.cluster.client,
      namespaces: [],
      ownNamespace: "vault",
      defaultServer: { address: this.vault.address, tls: {} },
      legacy: legacySettings({}),
      isLeading: () => this.isLeading,
      logger: this.logger,
    });
  }

  /** The Secret `db` has the first content. */
  static async start(): Promise<OperatorStage> {
    const secrets = new FakeSecrets();
    secrets.hasEvents = true;
    secrets.secrets.set("db", { password: "first" });
    const vault = await FakeVault.start(secrets.handle);
    const stage = new OperatorStage(await FakeResources.start(), secrets, vault);
    try {
      stage.addResource("db");
      await stage.operator.start();
      await stage.shows("db", "first");
      await stage.rests();
      return stage;
    } catch (error) {
      await stage[Symbol.asyncDispose]();
      throw error;
    }
  }

  addStore(name: string, server: string, auth: object): void {
    const caProvider = { type: "Secret", name: "authority" };
    const provider = { vault: { server, path: "kv", version: "v2", auth, caProvider } };
    this.cluster.put(`${STORES}/${name}`, { kind: "SecretStore", spec: { provider } });
  }

  /** An ExternalSecret that is read again after a day: only changes update its Secret. */
  addResource(name: string, more: object = {}): void {
    const spec = {
      secretStoreRef: { name: "coffer" },
      refreshInterval: "24h",
      dataFrom: [{ extract: { key: name } }],
      ...more,
    };
    this.cluster.put(`${RESOURCES}/${name}`, { kind: "ExternalSecret", spec });
  }

  /** Waits until the operator has nothing more to do. */
  async rests(): Promise<void> {
    let before = -1;
    let looks = 0;
    await until("rest", () => {
      const calls = this.cluster.calls.length + this.vault.requests.length;
      looks = before === calls ? looks + 1 : 0;
      before = calls;
      return looks === 8 || undefined;
    });
  }

  async shows(name: string, password: string, ms?: number): Promise<void> {
    const wanted = Buffer.from(password).toString("base64");
    const look = () => this.cluster.objects.get(`${SECRETS}/${name}`)?.data?.password === wanted || undefined;
    await until(`${name} with ${password}`, look, ms);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.operator[Symbol.dispose]();
    await this.vault[Symbol.asyncDispose]();
    await this.cluster[Symbol.asyncDispose]();
  }
}
