/** What can happen to a file in a collection, and the state that follows from it. Pure. */
import type { FileOrigin } from "../../model/files/file-origin.ts";
import { CAUSES, type Cause, type Decider } from "./withdrawal-cause.ts";

export type { Cause, Decider };

export interface FileName {
  readonly collection: string;
  readonly hash: string;
}

/** Where the bytes of a withdrawn file can wait: until the trash expires, or until a mirror's holder consents. */
export type Shelf = "trash" | "quarantine";

interface Dated extends FileName {
  /** RFC 3339. Events are ordered by their position in the journal, not by this. */
  readonly at: string;
}

interface Stored extends Dated {
  readonly filename: string | undefined;
  readonly size: number;
  readonly origin?: FileOrigin | undefined;
}

/** The collection has received the file, or has got it back. Ends any withdrawal. */
export interface Added extends Stored {
  readonly type: "added";
}

/** The collection does not have the file from now on. It may never have had it. */
export interface Withdrawn extends Dated {
  readonly type: "withdrawn";
  readonly cause: Cause;
  readonly by: Decider;
  /** The hash of the longer file, if the cause is `replaced`. */
  readonly successor?: string | undefined;
  /** The event came back from a mirror. `at` is then the latest possible time. */
  readonly isDateUnknown?: boolean | undefined;
}

/** The bytes were put on a shelf. Precedes the withdrawal that would erase them. */
export interface Kept extends Stored {
  readonly type: "kept";
  readonly shelf: Shelf;
}

/** The bytes have left a shelf. That erases them, unless the collection has the file again. */
export interface Discarded extends Dated {
  readonly type: "discarded";
  readonly shelf: Shelf;
}

/** A person has ended a withdrawal, but the bytes are elsewhere. The file counts as freed until it is copied again. */
interface Readmitted extends Dated {
  readonly type: "readmitted";
}

export type FileEvent = Added | Withdrawn | Kept | Discarded | Readmitted;

/** All that later events need to know of the earlier ones. */
export interface FileFacts {
  readonly isHeld: boolean;
  /** The withdrawal in force: the strictest one since the collection last had the file. */
  readonly withdrawal?: Withdrawn | undefined;
  readonly kept: { readonly [shelf in Shelf]?: Kept };
  /** Its last withdrawal only freed it. It may have been copied back since. */
  readonly wasFreed: boolean;
}

export interface FileState extends FileFacts {
  /** Of the withdrawal in force. */
  readonly cause: Cause | undefined;
  /** It is held or freed, so the rules of the collection decide. The captures of a replaced file follow its successor. */
  readonly isShown: boolean;
  /** In the collection or on a shelf. */
  readonly hasBytes: boolean;
  /** Whether it may be copied into this collection without a person's decision. */
  readonly mayCopyHere: boolean;
  /** The same for other collections, provided that they show no more of it than the rules of this one. */
  readonly mayCopyElsewhere: boolean;
}

export const NO_FACTS: FileFacts = { isHeld: false, kept: {}, wasFreed: false };

/** @param events - of one file in one collection, in the order of the journal */
export function fileState(events: readonly FileEvent[], before: FileFacts = NO_FACTS): FileState {
  const { isHeld, withdrawal, kept, wasFreed } = events.reduce(factsAfter, before);
  const cause = withdrawal?.cause;
  return {
    isHeld,
    withdrawal,
    kept,
    wasFreed,
    cause,
    isShown: isHeld || cause === "freed",
    hasBytes: isHeld || Object.keys(kept).length > 0,
    mayCopyHere: cause === undefined || cause === "freed",
    mayCopyElsewhere: cause !== "takedown" && cause !== "quarantined",
  };
}

/** For the same cause, this archive's decision is the stricter one, because the owner cannot end it. */
export const strictness = ({ cause, by }: Pick<Withdrawn, "cause" | "by">): number =>
  2 * CAUSES.indexOf(cause) + (by === "archive" ? 1 : 0);

/** @returns the same object for a withdrawal or readmission that has no effect */
export function factsAfter(facts: FileFacts, event: FileEvent): FileFacts {
  const { withdrawal } = facts;
  switch (event.type) {
    case "added":
      return { ...facts, isHeld: true, withdrawal: undefined };
    case "withdrawn":
      if (withdrawal !== undefined && strictness(event) < strictness(withdrawal)) return facts;
      return { ...facts, isHeld: false, withdrawal: event, wasFreed: event.cause === "freed" };
    case "readmitted":
      if (withdrawal === undefined || withdrawal.cause === "freed") return facts;
      return { ...facts, withdrawal: { ...event, type: "withdrawn", cause: "freed", by: "archive" }, wasFreed: true };
    case "kept":
      return { ...facts, kept: { ...facts.kept, [event.shelf]: event } };
    case "discarded": {
      const { [event.shelf]: _discarded, ...kept } = facts.kept;
      return { ...facts, kept };
    }
  }
}
