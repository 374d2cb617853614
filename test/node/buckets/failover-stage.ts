/**
 * An archive with two promotable members and its files in a bucket, for tests that act as the operator. It keeps a client's log
 * of what was acknowledged, and compares the members, their volumes and the bucket with it.
 */
import { randomBytes } from "node:crypto";
import { globSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { expect } from "vitest";
import { READ_ONLY } from "../../../node/src/archive/bucket/access.ts";
import { openBucket } from "../../../node/src/archive/bucket/open-bucket.ts";
import { folderOf } from "../../../node/src/buckets/offload/own-folder.ts";
import type { PrimaryAssignment } from "../../../node/src/contract/admin/primary-assignment.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { type NodeArchive, type SampleFile, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { type S3Proxy, s3Proxy } from "../../testkit/servers/s3-proxy.ts";
import type { Bucket as Service } from "../../testkit/simulation/bucket.ts";
import { filesWithWord, hasWord } from "../../testkit/volumes/word-scan.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

export interface Member extends OperatedMember {
  /** Its way to the bucket. */
  readonly proxy: S3Proxy;
  /** Of its latest start. */
  api: NodeArchive;
}

export const until = <T>(what: string, check: () => T | Promise<T>) => waitUntil(what, check, { deadlineMs: 180_000 });

/** Large enough to leave the volume, which it does as soon as its object is verified. */
export const file = (name: string): SampleFile => sampleFile({ name, pages: 1, padding: randomBytes(20_000) });

export const serves = (member: Member, role: "primary" | "replica") =>
  member.until(`to serve as ${role}`, (status) => status.member === role && status.phase === "Serving");

export const freed = ({ place }: Member, ...files: readonly SampleFile[]) =>
  until("the files to leave the volume", () => files.every((one) => !isOnVolume(place.dataDir, one)));

export async function servedHash(member: Member, { sha256 }: Pick<SampleFile, "sha256">, collection = "default") {
  const headers = { authorization: `Bearer ${member.place.node.token}` };
  const response = await fetch(`${member.webUrl}/api/v1/collections/${collection}/warcs/${sha256}/content`, {
    headers,
  });
  return sha256Of(await response.bytes());
}

export async function start(member: Member): Promise<void> {
  member.api = await member.start();
}

/** No member runs yet. @param options - `hasReader`: a third member is a cache replica */
export async function failoverStage(service: Service, { hasBucket = true, hasReader = false } = {}) {
  const cleanUp = new AsyncDisposableStack();
  const { endpoint, name: bucketName, secrets } = cleanUp.use(service);
  const place = { endpoint, bucket: bucketName, credentials: secrets.all };
  const bucket = cleanUp.use(await openBucket(place, READ_ONLY));
  const proxies = await Promise.all(Array.from({ length: hasReader ? 3 : 2 }, () => s3Proxy(endpoint)));
  for (const proxy of proxies) cleanUp.use(proxy);
  const nameOf = (name: string) => ({ ARCHIVE_MEMBER: name.replace(/2$/, "reader-0") });
  const archive = cleanUp.use(await operatedArchive(proxies.length, {}, nameOf));
  const members = archive.members.map((member, at) => ({ ...member, proxy: proxies[at] }));
  const [zero, one, ...readers] = members as [Member, Member, ...Member[]];
  const acknowledged = new Set<SampleFile>();
  const erased = new Set<SampleFile>();
  const removed = new Set<SampleFile>();
  let assignment: PrimaryAssignment = { term: 0, state: "Active", name: zero.name, url: zero.url };
  let choice = 0;

  const configure = async ({ configFile }: Member, change: (config: NodeConfig) => NodeConfig) =>
    writeFile(configFile, JSON.stringify(change(JSON.parse(await readFile(configFile, "utf8")) as NodeConfig)));
  const addBucket = (member: Member) =>
    configure(member, (config) => ({
      ...config,
      objectStore: { ...place, endpoint: member.proxy.endpoint, freePercent: 100 },
    }));
  if (hasBucket) for (const member of [zero, one, ...readers]) await addBucket(member);

  const assign = (next: PrimaryAssignment, only?: readonly Member[]) => {
    assignment = next;
    return only === undefined ? archive.publish({ primary: next }) : archive.push(only, { primary: next });
  };
  const promote = async (to: Member, how: Partial<PrimaryAssignment>, only?: readonly Member[]) => {
    const next = { term: assignment.term + 1, name: to.name, url: to.url, ...how };
    await assign({ ...next, state: "Starting" }, only);
    await serves(to, "primary");
    await assign({ ...next, state: "Active" }, only);
  };
  const chooseSuccessor = ({ name, url }: Member) => {
    choice += 1;
    return assign({ ...assignment, fencing: { choice, successor: { name, url } } });
  };
  const giveUpFormer = () => assign({ ...assignment, unmerged: [] });
  const objects = async () => {
    const { signal } = new AbortController();
    const found = new Map<string, Buffer>();
    for await (const object of bucket.list("", signal))
      found.set(object.key, await buffer(bucket.read(object, signal)));
    return found;
  };
  const hasObject = async ({ sha256 }: SampleFile): Promise<boolean> => {
    for await (const { key } of bucket.list("", new AbortController().signal)) if (key.endsWith(sha256)) return true;
    return false;
  };

  async function expectBucketAsLogged(): Promise<true> {
    const all = [...(await objects())];
    const ofFiles = all.filter(([key]) => !key.includes("/snapshots/"));
    const folders = new Set(ofFiles.map(([key]) => key.slice(0, -64)));
    expect(folders.size).toBe(1);
    expect(ofFiles.map(([key, bytes]) => `${key.slice(-64)} ${sha256Of(bytes)}`).sort()).toEqual(
      [...acknowledged].map(({ sha256 }) => `${sha256} ${sha256}`).sort(),
    );
    const withText = all.filter(([, bytes]) => [...erased].some(({ word }) => hasWord(bytes, word, 0, false)));
    expect(withText.map(([key]) => key)).toEqual([]);
    return true;
  }

  async function expectMemberAsLogged(member: Member): Promise<true> {
    const { api } = member;
    const { dataDir } = member.place;
    expect((await api.hashes()).toSorted()).toEqual([...acknowledged].map(({ sha256 }) => sha256).sort());
    for (const { sha256, word, urls } of acknowledged) {
      expect(await servedHash(member, { sha256 }), word).toBe(sha256);
      expect(await api.search(word)).toEqual(urls);
    }
    for (const { sha256, word } of [...erased, ...removed]) {
      expect(globSync(`${dataDir}/**/${sha256}*`), word).toEqual([]);
      expect(await api.search(word)).toEqual([]);
    }
    for (const { word } of erased) expect(filesWithWord([dataDir], word, { inCompressedRows: false })).toEqual([]);
    return true;
  }

  return {
    archive,
    zero,
    one,
    readers,
    configure,
    addBucket,
    chooseSuccessor,
    giveUpFormer,
    hasObject,
    /** Stores an object that no journal names, as a primary whose volume is lost has done. */
    leaveObject: async ({ place }: Member, { sha256, bytes }: SampleFile) => {
      const url = `${endpoint}/${bucketName}/${folderOf(place.node.nodeId)}${sha256}`;
      expect((await fetch(url, { method: "PUT", body: bytes })).status).toBe(200);
    },
    /** The keys of the objects that have this word, also in compressed form. */
    objectsWith: async (word: string) =>
      [...(await objects())].flatMap(([key, bytes]) => (hasWord(bytes, word, 0, false) ? key : [])),
    upload: async ({ api }: Member, ...files: readonly SampleFile[]) => {
      for (const each of files) {
        expect((await api.upload(each.bytes, "default", "?again=true")).status).toBe(201);
        acknowledged.add(each);
        for (const others of [erased, removed]) others.delete(each);
      }
    },
    takeDown: async ({ api }: Member, each: SampleFile) => {
      expect((await api.withdraw(each.sha256)).status).toBe(204);
      acknowledged.delete(each);
      erased.add(each);
    },
    /** A deletion that is no takedown. */
    remove: async ({ api }: Member, each: SampleFile) => {
      const paths = [`collections/default/warcs/${each.sha256}?trash=true`, `trash/default/files/${each.sha256}`];
      for (const path of paths) expect((await api.send("DELETE", `/api/v1/${path}`)).status).toBeLessThan(300);
      acknowledged.delete(each);
      removed.add(each);
    },
    /** Takes a file off the log that is lost with a volume. */
    writeOff: (each: SampleFile) => acknowledged.delete(each),
    /** As in a drain: the primary steps down, and exits once the other one has the role. */
    switchOver: async (from: Member, to: Member, beforePromotion?: () => Promise<void>) => {
      await assign({ ...assignment, state: "Released", isSwitchover: true });
      const exited = from.place.process.stop();
      const { role } = await serves(from, "replica");
      await to.until("to have caught up", (status) => status.role?.journalBytes === role?.journalBytes);
      await beforePromotion?.();
      await promote(to, { isSwitchover: true, isLossless: true });
      expect(await exited).toBe(0);
    },
    /** As without an operator, after the primary has stopped. @param replicas - the list in the new configuration */
    promoteByHand: async (to: Member, replicas?: readonly Member[]) => {
      const primary = {
        name: to.name,
        url: to.url,
        term: 1,
        ...(replicas && { replicas: replicas.map(({ url }) => url) }),
      };
      for (const member of [zero, one, ...readers]) await configure(member, (config) => ({ ...config, primary }));
      await start(to);
      await serves(to, "primary");
    },
    /** The former primary is not told. */
    failOver: (from: Member, to: Member) => promote(to, { isFailover: true, unmerged: [from.name] }, [to, ...readers]),
    /** @param resume - lets the former primary run again, if it does not */
    merge: async (former: Member, resume?: (member: Member) => Promise<void>) => {
      await assign(assignment);
      await resume?.(former);
      await former.until(
        "to follow",
        ({ member, phase, behind }) => `${member} ${phase} ${behind}` === "replica Serving 0",
      );
      await giveUpFormer();
      await chooseSuccessor(former);
    },
    expectAsLogged: async (running: readonly Member[] = [zero, one, ...readers]) => {
      await until("the bucket to match the log", expectBucketAsLogged);
      for (const member of running) await until(`${member.name} to match the log`, () => expectMemberAsLogged(member));
    },
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

export type Stage = Awaited<ReturnType<typeof failoverStage>>;

/** Starts the primary with these files, and then its successor, which begins with the index snapshot. */
export async function startWithStock(stage: Stage, ...stock: readonly SampleFile[]): Promise<void> {
  const { zero, one } = stage;
  await start(zero);
  await stage.upload(zero, ...stock);
  await freed(zero, ...stock);
  await start(one);
  await stage.chooseSuccessor(one);
}

export const copied = ({ api }: Member, { sha256 }: SampleFile) => until("the copy", () => api.state(sha256));
