/**
 * Reads the Secrets with the URL and the CA of a node's Redis, each only when it changed. The pods mount the Secrets
 * directly. The operator needs the port, for the NetworkPolicy, and reports problems with them.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { redisAddress } from "@archivestream/node/contract";
import type { CalledServer } from "../../../cluster/called-server.ts";
import type { NamedWatch } from "../../../cluster/named-watch.ts";
import type { SourceProblem } from "../../../model/authorities.ts";
import { SecretFindings } from "./secret-findings.ts";

type Redis = NonNullable<NonNullable<ArchiveNode["spec"]["coordination"]>["redis"]>;

interface KeyOfSecret {
  readonly name: string;
  readonly key: string;
}

/** The Secrets with the URL and the CA, with default keys filled in. */
export function redisKeys({ urlRef, caRef }: Redis): { readonly url: KeyOfSecret; readonly ca?: KeyOfSecret } {
  const url = { key: "url", ...urlRef };
  return caRef === undefined ? { url } : { url, ca: { key: "ca.crt", ...caRef } };
}

export interface RedisFinding {
  /** The last known server is kept while the Secret is missing. */
  readonly server: CalledServer | undefined;
  readonly problem: SourceProblem | undefined;
}

export interface RedisSecretsDeps {
  readonly read: (key: ObjectKey, signal: AbortSignal) => Promise<Pick<SecretObject, "data"> | undefined>;
  readonly watch: NamedWatch;
}

export class RedisSecrets {
  readonly #deps: RedisSecretsDeps;
  readonly #findings: SecretFindings<RedisFinding>;

  constructor(deps: RedisSecretsDeps) {
    this.#deps = deps;
    this.#findings = new SecretFindings(deps.watch);
  }

  /** @returns undefined when the node has no Redis */
  async of({ metadata, spec }: ArchiveNode, signal: AbortSignal): Promise<RedisFinding | undefined> {
    const { namespace } = metadata;
    const { redis } = spec.coordination ?? {};
    if (redis === undefined) {
      this.forget(metadata);
      return undefined;
    }
    const { url, ca } = redisKeys(redis);
    const names = [url.name, ...(ca === undefined ? [] : [ca.name])];
    return this.#findings.of(metadata, { spec: redis, names }, async (before) => {
      const address = await this.#readKey({ namespace, name: url.name }, "urlRef", url.key, signal);
      const authority = ca && (await this.#readKey({ namespace, name: ca.name }, "caRef", ca.key, signal));
      return {
        server: ("text" in address ? redisAddress(address.text) : undefined) ?? before?.server,
        problem: problemOf(address, url) ?? (authority && "reason" in authority ? authority : undefined),
      };
    });
  }

  /** Drops the state of a deleted node. */
  forget(node: ObjectKey): void {
    this.#findings.forget(node);
  }

  async #readKey(
    secret: ObjectKey,
    field: "urlRef" | "caRef",
    key: string,
    signal: AbortSignal,
  ): Promise<SourceProblem | { readonly text: string }> {
    const found = await this.#deps.read(secret, signal);
    const named = `Secret ${secret.name}, which spec.coordination.redis.${field} names,`;
    if (found === undefined) return { reason: "SecretNotFound", message: `${named} does not exist; create it` };
    const value = found.data?.[key];
    if (value === undefined) return { reason: "SecretInvalid", message: `${named} has no key ${key}; add it` };
    return { text: Buffer.from(value, "base64").toString() };
  }
}

function problemOf(
  address: SourceProblem | { readonly text: string },
  { name, key }: KeyOfSecret,
): SourceProblem | undefined {
  if ("reason" in address) return address;
  if (redisAddress(address.text) !== undefined) return undefined;
  const message = `key ${key} of Secret ${name} is not a Redis URL; set it to rediss://USER:PASSWORD@HOST:PORT`;
  return { reason: "SecretInvalid", message };
}
