/** Checks regularly whether the bucket responds, and how fast. It only lists, so read replicas use it too. */

import { READ_ONLY } from "../../archive/bucket/access.ts";
import type { Bucket } from "../../archive/bucket/bucket.ts";
import { openBucket } from "../../archive/bucket/open-bucket.ts";
import type { AdminObjectStore } from "../../contract/admin/admin-api.ts";
import type { ObjectStoreConfig } from "../../contract/config/config-schema.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { background } from "../../platform/scheduling/background.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import { reasonOf } from "./errors.ts";
import { type Identity, possibleFolders } from "./own-folder.ts";

export interface BucketProbeParts {
  readonly objectStore: ObjectStoreConfig;
  readonly identity: () => Identity;
  /** Resolves when a file is added or withdrawn; the next probe is due earlier then. */
  readonly nextChange: () => Promise<void>;
  readonly changed: (status: AdminObjectStore) => void;
}

/** A service is slow when two requests in a row take longer than this. */
export const SLOW_MS = 3_000;
const INTERVAL = { shortestMs: 3_000, longestMs: 30_000 } as const;

export class BucketProbe extends BackgroundTask implements Component {
  readonly name = "bucket probe";
  readonly #parts: BucketProbeParts;
  #status: AdminObjectStore = {};

  constructor(parts: BucketProbeParts) {
    super();
    this.#parts = parts;
  }

  get status(): AdminObjectStore {
    return this.#status;
  }

  protected async run(signal: AbortSignal): Promise<void> {
    const { objectStore, nextChange, changed } = this.#parts;
    await using bucket = await openBucket(objectStore, READ_ONLY);
    while (!signal.aborted) {
      const fileChange = nextChange();
      let status = await this.#probe(bucket, signal);
      if (status.isWell === false) status = await this.#probe(bucket, signal);
      if (signal.aborted) return;
      this.#status = status;
      changed(status);
      const due = anySignal([signal, AbortSignal.timeout(INTERVAL.longestMs)]);
      await background.pause(INTERVAL.shortestMs, { signal }).catch(() => undefined);
      if (status.isWell === true) await untilAborted(fileChange, due);
    }
  }

  async #probe(bucket: Bucket, signal: AbortSignal): Promise<AdminObjectStore> {
    const { objectStore, identity } = this.#parts;
    const limit = AbortSignal.timeout(SLOW_MS);
    try {
      await bucket.find(`${possibleFolders(identity())[0]}none`, anySignal([signal, limit]), true);
      return { isWell: true };
    } catch (error) {
      if (!limit.aborted) return { isWell: false, message: reasonOf(error) };
      const place = "folder" in objectStore ? `the folder ${objectStore.folder}` : objectStore.endpoint;
      const message = `${place} takes more than ${SLOW_MS / 1_000} s to respond: check the load of the service and the network to it`;
      return { isWell: false, reason: "Slow", message };
    }
  }
}
