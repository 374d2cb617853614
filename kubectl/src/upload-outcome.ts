/** Describes the response of an archive to an upload that it accepted. Pure. */

/** Older archives send no `warnings`. */
export interface UploadResponse {
  readonly captures?: number;
  readonly damaged?: readonly unknown[];
  readonly refused?: readonly { readonly filename: string; readonly detail: string }[];
  readonly warnings?: readonly string[];
}

export interface UploadOutcome {
  readonly text: string;
  readonly isComplete: boolean;
  readonly warnings: readonly string[];
}

export function uploadOutcome(status: number, response: UploadResponse): UploadOutcome {
  const { captures, damaged = [], refused = [] } = response;
  const isComplete = damaged.length + refused.length === 0;
  const warnings = response.warnings ?? [
    ...refused.map(({ filename, detail }) => JSON.stringify(`${filename} was not stored: ${detail}`).slice(1, -1)),
    ...(damaged.length === 0 ? [] : ["parts of it cannot be read"]),
  ];
  const state = `${status === 201 ? "" : "already "}${isComplete ? "stored" : "stored only in part"}`;
  return { text: `${state}, ${String(captures)} captures,`, isComplete, warnings };
}
