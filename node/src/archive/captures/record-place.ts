/** Names a record by its place in its file. Pure. */
import type { RecordPlace } from "../warc/index.ts";

export const placeKey = ({ offset, skip }: Pick<RecordPlace, "offset" | "skip">): string => `${offset} ${skip}`;
