import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { BucketError } from "../../archive/bucket/errors.ts";
import { BucketCopies, type BucketCopiesDeps } from "./bucket-copies.ts";

const CONTENT = Buffer.from("the bytes of a file");
const digestOf = (algorithm: string) => createHash(algorithm).update(CONTENT).digest("hex");
const FILE = { hash: digestOf("sha256"), size: CONTENT.length };
const ETAG = `"${digestOf("md5")}"`;

/** Of a service that lists the object as it was sent. */
function copiesIn(
  overrides: Partial<BucketCopiesDeps["bucket"]>,
  read = async function* () {
    yield CONTENT;
  },
) {
  const unexpected = () => Promise.reject(new Error("not expected"));
  const bucket = {
    find: async (key: string) => ({ key, sizeBytes: FILE.size, etag: ETAG }),
    readPart: async () => CONTENT.subarray(0, 1),
    write: unexpected,
    read: unexpected,
    delete: unexpected,
    ...overrides,
  };
  return new BucketCopies({
    bucket,
    folder: "own/",
    stored: { read: async () => read(), sourceOf: async () => undefined },
    sent: () => undefined,
    unsent: () => undefined,
    logger: console,
  } as unknown as BucketCopiesDeps);
}

test("a file may be evicted when the bucket has its bytes and serves them", async () => {
  const mark = { key: `own/${FILE.hash}`, size: FILE.size, etag: ETAG };
  expect(await copiesIn({}).checked(FILE, AbortSignal.timeout(10_000))).toEqual(mark);
});

test("a file is kept when its object is listed but cannot be read", async () => {
  const readPart = ({ key }: { readonly key: string }) => Promise.reject(new BucketError("CHANGED", { key }));
  expect(await copiesIn({ readPart }).checked(FILE, AbortSignal.timeout(10_000))).toBeUndefined();
});

test("a node that stops does not wait until a large file is compared", async () => {
  const stopping = new AbortController();
  const copies = copiesIn({}, async function* () {
    for (let chunks = 0; chunks < 1_000; chunks += 1) {
      if (chunks === 2) stopping.abort(new Error("the node stops"));
      yield CONTENT;
    }
    throw new Error("it was read to its end");
  });
  await expect(copies.checked(FILE, stopping.signal)).rejects.toThrow("the node stops");
});

test("a wrong object is overwritten without a deletion, which could arrive after the file is evicted", async () => {
  let etag = '"wrong"';
  const copies = copiesIn({
    find: async (key) => ({ key, sizeBytes: FILE.size, etag }),
    read: () => Readable.from([Buffer.alloc(FILE.size)]),
    write: async (_key, parts) => {
      expect(await Readable.from(parts).toArray()).toEqual([CONTENT]);
      etag = ETAG;
    },
  });
  expect(await copies.checked(FILE, AbortSignal.timeout(10_000))).toMatchObject({ etag: ETAG });
});
