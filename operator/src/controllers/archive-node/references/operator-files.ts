/**
 * The proxy credentials and CAs of the chart, which are mounted in the operator's pod. Archives that inherit them get
 * them in their settings document, because a pod cannot mount a Secret of another namespace.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, pause } from "@archivestream/kube-runtime/client/clock.ts";
import { Topic } from "@archivestream/kube-runtime/runtime/topic.ts";
import type { SourceProblem } from "../../../model/authorities.ts";
import {
  CA_FILE,
  MAX_CA_BYTES,
  OUTGOING_FOLDERS,
  type Outgoing,
  type OutgoingDefaults,
  PROXY_KEYS,
} from "../outgoing.ts";
import type { PodFindings } from "./pod-references.ts";

/** The kubelet itself takes up to a minute to update a mounted Secret. */
const CHECK_EVERY_MS = 10_000;

/** Base64, by file name. Undefined if a file is missing, empty or too large. */
type Contents = Readonly<Record<string, string>> | undefined;

const NO_CREDENTIALS: SourceProblem = {
  reason: "SecretNotFound",
  message:
    "the Secret that the chart's outgoingProxy.credentialsSecret names is missing or incomplete; create it in the operator's namespace, with username and password",
};
const NO_CAS: SourceProblem = {
  reason: "SecretNotFound",
  message:
    "the ConfigMap that the chart's additionalCAs.configMap names is missing, lacks additionalCAs.key, or is larger than 512 KiB; create it in the operator's namespace",
};

export class OperatorFiles {
  readonly changes = new Topic<void>();
  readonly #defaults: OutgoingDefaults;
  #current: Promise<readonly [credentials: Contents, cas: Contents]> | undefined;

  constructor(defaults: OutgoingDefaults = {}) {
    this.#defaults = defaults;
  }

  /** Adds the files that an archive inherits, or what is wrong with them. */
  async addTo(findings: PodFindings, { proxy, additionalCAs }: Outgoing): Promise<PodFindings> {
    const [ofProxy, cas] = await this.#known();
    const inherited = [
      [proxy?.credentials === OUTGOING_FOLDERS.operatorProxy, OUTGOING_FOLDERS.operatorProxy, ofProxy, NO_CREDENTIALS],
      [additionalCAs === "operator", OUTGOING_FOLDERS.cas, cas, NO_CAS],
    ] as const;
    const credentials = { ...findings.files.credentials };
    const unresolved = [...findings.unresolved];
    for (const [, folder, contents, problem] of inherited.filter(([isInherited]) => isInherited)) {
      if (contents === undefined) unresolved.push(problem);
      else credentials[folder] = contents;
    }
    return { ...findings, unresolved, files: { ...findings.files, credentials } };
  }

  /** Publishes changes until `signal` aborts. */
  async run(clock: Clock, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const [before, now] = await Promise.all([this.#known(), this.#read()]);
      this.#current = Promise.resolve(now);
      if (JSON.stringify(before) !== JSON.stringify(now)) this.changes.publish();
      await pause(clock, CHECK_EVERY_MS, signal).catch(() => undefined);
    }
  }

  #known() {
    this.#current ??= this.#read();
    return this.#current;
  }

  #read() {
    const { credentialsFolder, caFolder } = this.#defaults;
    return Promise.all([contentsOf(credentialsFolder, PROXY_KEYS), contentsOf(caFolder, [CA_FILE])]);
  }
}

async function contentsOf(folder: string | undefined, names: readonly string[]): Promise<Contents> {
  if (folder === undefined) return undefined;
  const contents: Record<string, string> = {};
  for (const name of names) {
    const bytes = await readFile(join(folder, name)).catch(() => undefined);
    if (bytes === undefined || bytes.length === 0 || bytes.length > MAX_CA_BYTES) return undefined;
    contents[name] = bytes.toString("base64");
  }
  return contents;
}
