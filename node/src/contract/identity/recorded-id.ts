/** The schema of a node id that outlives a change of the node's key. */
import Type, { type TSchemaOptions, type TUnsafe } from "typebox";
import { Sha256Hex } from "../cryptography/sha256.ts";
import type { IdSource, RecordedId } from "./present-id.ts";

export const recordedId = <Source extends IdSource>(options: TSchemaOptions = {}): TUnsafe<RecordedId<Source>> =>
  Type.Unsafe<RecordedId<Source>>(Type.String({ ...Sha256Hex, ...options }));
