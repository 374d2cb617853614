/** Collects the manifests of one export, the changes of the ArchiveNode that they need, and what is left out. */
import { isDeepStrictEqual } from "node:util";
import { API_VERSION, type ArchiveNode, type KindName, specProblem } from "@archivestream/crds";
import type { UserSetting, UserValues } from "@archivestream/node/contract";
import type { KubeObject } from "../cluster.ts";

export interface Manifest {
  readonly kind: KindName;
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec: object;
  /** Comments for those who review it. */
  readonly notes?: readonly (string | false)[];
}

export type Valued<K extends keyof UserValues> = UserSetting<K> & { readonly value: UserValues[K] };

type Tree = { [field: string]: unknown };

const REASONS: Readonly<Record<string, string | undefined>> = {
  invalid: "the archive cannot read it",
  secret: "it has a password, or a URL with a query that may be a signature",
  ineffective: "it has no effect now, and would get one",
  changing: "a handover, or joining or leaving a group, is not complete",
  tightened: undefined,
  paused: undefined,
};
const NOUNS: { readonly [K in keyof UserValues]: string } = {
  collections: "collection",
  descriptions: "description of the collection",
  images: "image of the collection",
  sites: "site",
  siteCare: "private part of the site",
  sources: "source",
  crawls: "crawl",
  participations: "participation in the campaign",
  peers: "peer",
  peerNames: "name of the peer",
  blocks: "block of the peer",
  otherArchives: "archive",
  policies: "policy",
  mirrors: "mirror",
  groups: "group",
  notifications: "destination of notifications",
  watches: "watch",
  roles: "role",
  allowInBrowser: "allowInBrowser",
  relay: "relay",
  appearance: "appearance",
  translations: "translation",
  self: "the archive's own",
};

export class Draft {
  readonly archive: ArchiveNode;
  /** The name of the archive. */
  readonly name: string;
  readonly manifests: Manifest[] = [];
  /** Each names a setting and the reason. */
  readonly omissions: string[] = [];
  /** A JSON merge patch of the ArchiveNode. Its lists are complete, because such a patch replaces them. */
  readonly patch: Tree = {};
  readonly patchNotes = new Set<string>();
  readonly #objects: readonly KubeObject[];
  /** Whatever is still here at the end is reported, so that nothing is dropped silently. */
  readonly #open: Set<UserSetting>;

  /** @param objects - those of the archive's namespace */
  constructor(archive: ArchiveNode, settings: readonly UserSetting[], objects: readonly KubeObject[]) {
    this.archive = archive;
    this.name = archive.metadata.name;
    this.#objects = objects.toSorted((one, other) => (one.metadata.name < other.metadata.name ? -1 : 1));
    this.#open = new Set(settings.toSorted((one, other) => (one.key < other.key ? -1 : 1)));
    for (const setting of this.#open) {
      const { state } = setting;
      if (state === undefined) continue;
      const reason = Object.hasOwn(REASONS, state) ? REASONS[state] : `it is ${state}`;
      if (reason !== undefined) this.omit(setting, reason);
    }
  }

  existing<T = KubeObject>(kind: KindName): readonly T[] {
    return this.#objects.filter((object) => object.kind === kind) as T[];
  }

  /** The settings that are neither exported nor left out yet. */
  open<K extends keyof UserValues>(kind: K): readonly Valued<K>[] {
    return [...this.#open].filter((setting) => setting.kind === kind) as Valued<K>[];
  }

  done(...settings: readonly UserSetting[]): void {
    for (const setting of settings) this.#open.delete(setting);
  }

  omit(setting: UserSetting, reason: string): void {
    this.omissions.push(`${NOUNS[setting.kind] ?? setting.kind} ${JSON.stringify(setting.key)}: ${reason}`);
    this.done(setting);
  }

  omitRest(): void {
    for (const setting of this.#open) this.omit(setting, "this plugin does not know it; upgrade the plugin");
  }

  /** @returns whether an object declares the setting once the output is applied */
  add(setting: UserSetting, manifest: Manifest): boolean {
    const { kind, name, spec } = manifest;
    const problem = isObjectName(name) ? specProblem(kind, spec) : "its name is not valid in Kubernetes";
    if (problem !== undefined) {
      this.omit(setting, `no ${kind} can hold it: ${problem}`);
      return false;
    }
    const namesake = this.existing(kind).find(({ metadata }) => metadata.name === name);
    if (namesake !== undefined || this.manifests.some((one) => one.kind === kind && one.name === name)) {
      this.omit(setting, `${kind} ${name} exists already, but does not apply in its place`);
      // It may only wait for the patch.
      const { nodeRef = { name: this.name } } = namesake?.spec ?? {};
      return namesake !== undefined && isDeepStrictEqual(nodeRef, { name: this.name });
    }
    this.manifests.push(manifest);
    this.done(setting);
    return true;
  }

  /** The value at a path of the ArchiveNode, with the patch. */
  at(...path: readonly string[]): unknown {
    return valueAt(this.patch, path) ?? valueAt(this.archive, path);
  }

  set(path: readonly string[], value: unknown): void {
    if (isDeepStrictEqual(this.at(...path), value)) return;
    let parent = this.patch;
    for (const field of path.slice(0, -1)) {
      parent[field] ??= {};
      parent = parent[field] as Tree;
    }
    parent[path.at(-1) ?? ""] = value;
  }

  /** Adds the items that a list of the spec lacks. @param path - such as `allowInCrawls.collections` */
  extend(path: string, items: readonly unknown[] = []): void {
    const fields = ["spec", ...path.split(".")];
    for (const item of JSON.parse(JSON.stringify(items)) as unknown[]) {
      const list = (this.at(...fields) ?? []) as readonly unknown[];
      if (!list.some((one) => isDeepStrictEqual(one, item))) this.set(fields, [...list, item]);
    }
  }

  /** Puts a setting into the spec of the ArchiveNode, if that stays valid. */
  change(setting: UserSetting, path: string, value: unknown): void {
    const [field = "", inner] = path.split(".");
    const whole =
      inner === undefined ? value : { ...(valueAt(this.archive, ["spec", field]) as object), [inner]: value };
    const problem = specProblem("ArchiveNode", { [field]: whole });
    if (problem !== undefined) {
      this.omit(setting, `no ArchiveNode can hold it: ${problem}`);
      return;
    }
    this.set(["spec", ...path.split(".")], value);
    this.done(setting);
  }

  objectOf({ kind, name, labels, annotations, spec }: Manifest): object {
    const { namespace } = this.archive.metadata;
    return { apiVersion: API_VERSION, kind, metadata: { name, namespace, labels, annotations }, spec };
  }
}

const isObjectName = (name: string): boolean =>
  name.length <= 253 && name.split(".").every((label) => /^[a-z\d](?:[-a-z\d]*[a-z\d])?$/.test(label));

function valueAt(root: object, path: readonly string[]): unknown {
  return path.reduce<unknown>((parent, field) => (parent as Tree | undefined)?.[field], root);
}
