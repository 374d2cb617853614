/** Real nodes that trust each other and mirror collections. Each has a configuration file that can change. */

import { cp, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import type { MirrorStatus, PendingConsent } from "../../../node/src/contract/reports/mirror-status.ts";
import type { CollectionConfig } from "../../../node/src/contract/settings/collections.ts";
import type { MirrorSetting } from "../../../node/src/contract/settings/mirrors.ts";
import type { CollectionHolder } from "../../../node/src/model/collections/collection-holders.ts";
import { type LoggedIn, logIn } from "../clients/logged-in.ts";
import { NodeArchive, type SampleFile } from "../clients/uploads.ts";
import { freePort } from "../free-port.ts";
import type { TestNode } from "../nodes/test-node.ts";
import { type TempDir, tempDir } from "../temp-dir.ts";
import { waitUntil } from "../wait-until.ts";
import { SyncNode } from "./sync-nodes.ts";

const SOON = { deadlineMs: 120_000 };

type Declared = Pick<CollectionConfig, "name"> & Partial<CollectionConfig>;

type Named<N extends string> = N | { readonly killable: N; readonly program: string | undefined };

/** In place of a name: the archive runs in a process of its own instead of the test's. */
export const killable = <N extends string>(name: N, program?: string): Named<N> => ({ killable: name, program });

const nameOf = (named: Named<string>): string => (typeof named === "string" ? named : named.killable);

export class MirrorArchive implements AsyncDisposable {
  /** For commands (`ask`), stored files and metrics. */
  readonly place: SyncNode;
  readonly #folder: TempDir;
  readonly #collections = new Map<string, Declared>([["default", { name: "default" }]]);
  #members: object = {};
  #running: { readonly api: NodeArchive; user?: Promise<LoggedIn> } | undefined;
  #id = "";

  private constructor(folder: TempDir, port: number, args: readonly string[], named: Named<string>) {
    this.#folder = folder;
    this.place = new SyncNode(
      join(folder.path, "data"),
      port,
      ["--config", join(folder.path, "config.json"), ...args],
      typeof named === "string" ? undefined : {},
    );
    if (typeof named !== "string") this.place.program = named.program;
  }

  /** Starts one archive for each name. They trust each other. */
  static startAll<N extends string>(cleanUp: AsyncDisposableStack, ...names: readonly Named<N>[]) {
    return MirrorArchive.#start(cleanUp, names, []);
  }

  /** The same with archives that also admit and call untrusted peers. */
  static startPublic<N extends string>(cleanUp: AsyncDisposableStack, ...names: readonly Named<N>[]) {
    return MirrorArchive.#start(cleanUp, names, ["--trust", "Public", "--allow-net", "127.0.0.1/32"]);
  }

  /** Archives that do not know each other, and may call the loopback addresses that they learn. */
  static startApart<N extends string>(
    cleanUp: AsyncDisposableStack,
    names: readonly Named<N>[],
    args: readonly string[] = [],
  ) {
    return MirrorArchive.#start(cleanUp, names, ["--allow-net", "127.0.0.1/32", ...args], false);
  }

  static async #start<N extends string>(
    cleanUp: AsyncDisposableStack,
    names: readonly Named<N>[],
    args: readonly string[],
    arePeers = true,
  ): Promise<Readonly<Record<N, MirrorArchive>>> {
    const archives: MirrorArchive[] = [];
    for (const name of names)
      archives.push(cleanUp.use(new MirrorArchive(await tempDir(nameOf(name)), await freePort(), args, name)));
    await Promise.all(archives.map((archive) => archive.configure({}).then(() => archive.start())));
    for (const { place } of arePeers ? archives : []) {
      for (const other of archives) if (other.place !== place) await place.addPeer(other.place);
    }
    return Object.fromEntries(names.map((name, at) => [nameOf(name), archives[at]])) as Record<N, MirrorArchive>;
  }

  /** Its node id, also while it does not run. */
  get id(): string {
    return this.#id;
  }

  get node(): TestNode {
    return this.place.node;
  }

  /** With the access token. */
  get api(): NodeArchive {
    if (this.#running === undefined) throw new Error("the archive does not run");
    return this.#running.api;
  }

  /** An administrator who is logged in. */
  user(): Promise<LoggedIn> {
    if (this.#running === undefined) throw new Error("the archive does not run");
    this.#running.user ??= logIn(this.node);
    return this.#running.user;
  }

  async start(): Promise<void> {
    const node = await this.place.start();
    this.#id = node.nodeId;
    this.#running = { api: new NodeArchive(node) };
  }

  async stop(): Promise<void> {
    await this.#disconnect();
    await this.place.end();
  }

  async kill(): Promise<void> {
    await this.#disconnect();
    await this.place.kill();
  }

  /** Copies the data folder during a restart. @returns a function that restarts the archive with that copy */
  async snapshot(): Promise<() => Promise<void>> {
    const { dataDir } = this.place;
    const copy = join(this.#folder.path, "snapshot");
    await this.restart(() => cp(dataDir, copy, { recursive: true, filter: (path) => !path.endsWith(".sock") }));
    return () => this.restart(() => rm(dataDir, { recursive: true }).then(() => rename(copy, dataDir)));
  }

  async restart(whileStopped?: () => Promise<void>): Promise<void> {
    await this.stop();
    await whileStopped?.();
    await this.start();
  }

  /** Restarts it with the program under test. */
  upgrade(): Promise<void> {
    this.place.program = undefined;
    return this.restart();
  }

  /** Waits until the owner of a collection lists a holder with these members. */
  async untilHolder(name: string, { id }: MirrorArchive, members: Partial<CollectionHolder>): Promise<void> {
    await this.until(`a holder of ${name}`, async () => {
      const { holders } = await this.place.ask("collection-holders", { name });
      expect(
        holders.find(({ nodeId }) => nodeId === id),
        JSON.stringify(holders),
      ).toMatchObject(members);
      return true;
    });
  }

  /** Sets members of the configuration file. It does not wait until they apply. */
  async configure(members: object): Promise<void> {
    this.#members = { ...this.#members, ...members };
    const file = join(this.#folder.path, "config.json");
    const collections = [...this.#collections.values()].map((one) => ({ access: "Public", ...one }));
    await writeFile(`${file}.new`, JSON.stringify({ collections, ...this.#members }));
    await rename(`${file}.new`, file);
  }

  /** Adds or replaces collections in the file, public by default. It waits only until they exist. */
  async declare(...collections: readonly Declared[]): Promise<void> {
    for (const collection of collections) this.#collections.set(collection.name, collection);
    await this.configure({});
    for (const { name } of this.#running === undefined ? [] : collections) {
      await this.until(`the collection ${name}`, async () => (await this.collections()).includes(name));
    }
  }

  async undeclare(name: string): Promise<void> {
    this.#collections.delete(name);
    await this.configure({});
    await this.until(`the removal of ${name}`, async () => !(await this.collections()).includes(name));
  }

  /** Those that the token may read. */
  async collections(): Promise<readonly string[]> {
    const { json } = await this.api.get("/api/v1/collections");
    return (json as { readonly collections: readonly Declared[] }).collections.map(({ name }) => name);
  }

  /** Sends the form of a collection's settings. */
  async saveCollection(name: string, fields: Readonly<Record<string, string>>): Promise<void> {
    expect(await (await this.user()).send("/collection", "/collection", { name, ...fields })).toBe(303);
  }

  async upload(collection: string, ...files: readonly SampleFile[]): Promise<void> {
    for (const { bytes, word } of files) {
      const { status } = await this.api.upload(bytes, collection, `?filename=${word}.warc.gz&again=true`);
      expect(status).toBe(201);
    }
  }

  /** Whether CDX lists the page, for the holder of the token. At a mirror, that is what everyone sees. */
  async shows(collection: string, url: string | undefined): Promise<boolean> {
    const { status, text } = await this.api.get(`/${collection}/cdx?url=${encodeURIComponent(url ?? "")}`);
    return status === 200 && text.includes("text/html");
  }

  /** Whether the bytes are on its volume, whatever it shows. */
  stores({ sha256, bytes }: SampleFile): Promise<boolean> {
    return this.place.storedFile(sha256).then(
      (stored) => stored.equals(bytes),
      () => false,
    );
  }

  async addMirror(name: string, owner: MirrorArchive, more: Partial<MirrorSetting> = {}): Promise<void> {
    await this.place.ask("mirror-add", { name, peer: owner.id, collection: name, ...more });
  }

  async mirror(name: string): Promise<MirrorStatus> {
    return (await this.place.ask("mirror-show", { name })).status;
  }

  /** Waits until the status has these members. */
  untilMirror(name: string, members: Partial<Record<keyof MirrorStatus, unknown>>): Promise<MirrorStatus> {
    return this.until(`the status of the mirror ${name}`, async () => {
      const status = await this.mirror(name);
      expect(status, JSON.stringify(status)).toMatchObject(members);
      return status;
    });
  }

  /** @param members - of the change */
  untilPending(name: string, members: Pick<PendingConsent, "kind"> & Record<string, unknown>): Promise<PendingConsent> {
    return this.until(`a change of ${name} to wait for consent`, async () => {
      const { pending } = await this.mirror(name);
      const change = pending.find(({ kind }) => kind === members.kind);
      expect(change, JSON.stringify(pending)).toMatchObject(members);
      return change;
    });
  }

  async consent(name: string, { id }: Pick<PendingConsent, "id">): Promise<void> {
    await this.place.ask("mirror-consent", { name, id });
  }

  async untilShown(collection: string, url: string | undefined, isShown = true): Promise<void> {
    const what = `${url} to be ${isShown ? "shown" : "hidden"} in ${collection}`;
    await this.until(what, async () => (await this.shows(collection, url)) === isShown);
  }

  /** @throws {Error} with the end of the node's log */
  until<T>(what: string, condition: () => Promise<T | undefined | false>): Promise<T> {
    return waitUntil(what, condition, SOON).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${this.node.log().slice(-3_000)}`, { cause: error });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await this.#folder.remove();
  }

  async #disconnect(): Promise<void> {
    await this.#running?.api[Symbol.asyncDispose]();
    this.#running = undefined;
  }
}
