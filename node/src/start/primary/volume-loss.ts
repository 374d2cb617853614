/**
 * Notices that an archive which had files has started without any. Only the operator can know that, because the volume is gone.
 * The takedowns are gone too, so the archive copies nothing and tells its holders nothing until it is restored or rebuilt, or a
 * person accepts the loss.
 */
import { createReadStream } from "node:fs";
import { firstFileAt } from "../../buckets/backup/journal-lines.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { LastingWarnings } from "../../platform/lifecycle/lasting-warnings.ts";

interface VolumeLossParts {
  readonly dataDir: string;
  readonly hadFiles: () => boolean;
  readonly lastingWarnings: Pick<LastingWarnings, "raise" | "dismiss">;
}

/** It starts after the automatic restore, and after the recovery from read replicas. */
export function volumeLossCheck({ dataDir, hadFiles, lastingWarnings }: VolumeLossParts): Component {
  const { journal, foundEmpty } = dataFiles(dataDir);
  const start = async (): Promise<void> => {
    const foundAt = await readIfExists(foundEmpty);
    if (foundAt === undefined && !hadFiles()) return;
    const first = await firstFileAt(createReadStream(journal));
    if (foundAt !== undefined) {
      // A later start has brought the earlier files back.
      if (first !== undefined && Date.parse(first) < Date.parse(foundAt)) await lastingWarnings.dismiss("volume-lost");
    } else if (first === undefined) {
      const now = wholeSeconds(new Date());
      await lastingWarnings.raise("volume-lost", `the archive had files, and started on an empty volume at ${now}`);
      await writeDurably(foundEmpty, now);
    }
  };
  return { name: "volume loss check", start, stop: async () => undefined };
}
