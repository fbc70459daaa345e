// Calls a provider as the Secrets Store CSI driver does: what it sends is taken from the driver's source.
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { DescMessage } from "@bufbuild/protobuf";
import { type Client, credentials, makeGenericClientConstructor, type ServiceError } from "@grpc/grpc-js";
import { decoder, encoder } from "#plugins/program/plugin-client.ts";
import * as v1alpha1 from "#proto/csi_pb.js";

const SERVICE = "v1alpha1.CSIDriverProvider";

const method = (name: string, request: DescMessage, response: DescMessage) => ({
  path: `/${SERVICE}/${name}`,
  requestStream: false,
  responseStream: false,
  requestSerialize: encoder(request),
  requestDeserialize: decoder(request),
  responseSerialize: encoder(response),
  responseDeserialize: decoder(response),
});

export interface MountOptions {
  /** Of the pod's service account, for the audience `vault`. */
  readonly token: () => Promise<string>;
  readonly parameters?: Readonly<Record<string, string>>;
  /** A folder that gets the files, in the driver's layout. Without it there is none. */
  readonly volume?: string;
}

/** As the driver does after each answer. */
export function writeVolume(
  volume: string,
  files: readonly Pick<v1alpha1.File, "path" | "contents">[],
): void {
  const folder = mkdtempSync(join(volume, "..2026_"));
  for (const { path, contents } of files) {
    writeFileSync(join(folder, path), contents ?? "");
    rmSync(join(volume, path), { force: true });
    symlinkSync(join("..data", path), join(volume, path));
  }
  rmSync(join(volume, "..data"), { force: true });
  symlinkSync(basename(folder), join(volume, "..data"));
}

export class CsiDriver implements Disposable {
  readonly #client: Client;

  /** @param socket of the provider */
  constructor(socket: string) {
    const Provider = makeGenericClientConstructor(
      {
        version: method("Version", v1alpha1.VersionRequestSchema, v1alpha1.VersionResponseSchema),
        mount: method("Mount", v1alpha1.MountRequestSchema, v1alpha1.MountResponseSchema),
      },
      SERVICE,
    );
    this.#client = new Provider(`unix:${socket}`, credentials.createInsecure());
  }

  version(): Promise<v1alpha1.VersionResponse> {
    return this.#call("version", { version: "v1alpha1" });
  }

  /** For a volume of the pod `shop/web-1`, whose SecretProviderClass has these `objects`. @throws ServiceError */
  async mount(objects: string, { token, parameters = {}, volume }: MountOptions) {
    const tokens = { vault: { token: await token(), expirationTimestamp: "2030-01-01T00:00:00Z" } };
    const attributes = {
      roleName: "web",
      objects,
      secretProviderClass: "web",
      "csi.storage.k8s.io/ephemeral": "true",
      "csi.storage.k8s.io/pod.name": "web-1",
      "csi.storage.k8s.io/pod.namespace": "shop",
      "csi.storage.k8s.io/pod.uid": "8d2b",
      "csi.storage.k8s.io/serviceAccount.name": "web",
      "csi.storage.k8s.io/serviceAccount.tokens": JSON.stringify(tokens),
      ...parameters,
    };
    const { files, objectVersion } = await this.#call<v1alpha1.MountResponse>("mount", {
      attributes: JSON.stringify(attributes),
      secrets: "null",
      targetPath: volume ?? "/var/lib/kubelet/pods/8d2b/volumes/kubernetes.io~csi/secrets/mount",
      permission: "420",
    });
    if (volume !== undefined) writeVolume(volume, files);
    const texts = files.map(({ path, contents }) => [path, new TextDecoder().decode(contents ?? undefined)]);
    return {
      files,
      texts: Object.fromEntries(texts) as Readonly<Record<string, string>>,
      versions: objectVersion.map(({ version }) => version),
    };
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  #call<T>(name: "version" | "mount", request: object): Promise<T> {
    const call = (this.#client as unknown as Record<string, (...args: unknown[]) => void>)[name];
    return new Promise((resolve, reject) =>
      call?.call(this.#client, request, (error: ServiceError | null, response: T) =>
        error ? reject(error) : resolve(response),
      ),
    );
  }
}
