/** Refuses uploads, crawls and sources whose collection has become a mirror since they began, except campaigns. */
import type { ArchiveServices, UploadOptions } from "../archive.ts";
import { IngestError } from "./errors.ts";

type WritePath = Pick<ArchiveServices, "uploads" | "intake">;

export function exceptIntoMirrors(
  { uploads, intake }: WritePath,
  collections: Pick<ArchiveServices["collectionList"], "all">,
): WritePath {
  const check = ({ collection }: Pick<UploadOptions, "collection">): void => {
    const isMirror = collections.all().some(({ name, mirror }) => name === collection && mirror !== undefined);
    if (isMirror) throw new IngestError("READ_ONLY", { collection });
  };
  async function* checkedAtEnd(body: AsyncIterable<Uint8Array>, options: UploadOptions) {
    yield* body;
    check(options);
  }
  return {
    uploads: { upload: (body, options, signal) => uploads.upload(checkedAtEnd(body, options), options, signal) },
    intake: {
      ...intake,
      take: async (file, options) => {
        // A file that was crawled before the archive left the campaign is accepted too.
        if (options.origin?.campaign === undefined) check(options);
        return intake.take(file, options);
      },
      takeInPlace: async (file, options, signal) => {
        check(options);
        return intake.takeInPlace(file, options, signal);
      },
      ingestWacz: async (file, options, signal) => {
        check(options);
        return intake.ingestWacz(file, options, signal);
      },
    },
  };
}
