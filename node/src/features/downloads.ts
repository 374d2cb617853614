/** Declares a download once. A route streams it with `openDownload`, and a command reads it part by part. */

import Type, { type Static, type TObject } from "typebox";
import { type Call, type Operation, operationsWith } from "../operations/operation.ts";
import type { Services } from "./services.ts";

/** A download outlives the operation that opens it. */
const DOWNLOAD_MS = 6 * 3_600_000;

export const ReportId = Type.String({ maxLength: 64, description: "Id of the open report" });

export interface Download {
  readonly fileName: string;
  readonly parts: AsyncGenerator<string, void>;
}

export type DownloadOperation<Needs, Input extends TObject, Style> = Omit<
  Operation<Needs, Input, string>,
  "http" | "version" | "preview" | "removes" | "audit" | "run"
> & {
  readonly audit: "read-only";
  readonly run: (needs: Needs, input: unknown, call: Call) => Promise<string>;
  /** The signal of `call` lasts as long as the download. @param style - what a route takes from the request's headers */
  readonly open: (needs: Needs, input: Static<Input>, call: Call, style?: Style) => Promise<Download>;
};

/** Returns the function that declares downloads with these services. */
export function downloadsWith<Needs extends Pick<Services, "readers">>() {
  return <Input extends TObject, Style = never>(
    declared: Omit<DownloadOperation<Needs, Input, Style>, "output" | "audit" | "run">,
  ): DownloadOperation<Needs, Input, Style> => ({
    ...declared,
    output: ReportId,
    audit: "read-only",
    run: async (needs, input, call) => {
      const signal = AbortSignal.timeout(DOWNLOAD_MS);
      const { parts } = await declared.open(needs, input as Static<Input>, { ...call, signal });
      return needs.readers.open(call.caller, parts);
    },
  });
}

export const readReport = operationsWith<Pick<Services, "readers">>().readOnly({
  summary: "The next part of a report, export or list of seeds that the caller has opened",
  input: Type.Object({ id: ReportId }),
  output: Type.Union([Type.String(), Type.Null()], { description: "It may be empty; `null` after the last part" }),
  role: "reader",
  in: "any-collection",
  run: ({ readers }, { id }, { caller }) => readers.read(caller, id),
});
