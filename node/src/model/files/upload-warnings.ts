/** What the sender of an accepted file must be told, however it was sent. Pure. */

/** The parts of the receipts of `archive/ingest` that can cause a warning. */
interface FileReceipt {
  readonly damaged: readonly { readonly offset: number; readonly length: number; readonly reason: string }[];
  readonly digests?: { readonly mismatched: number; readonly segments?: number } | undefined;
  readonly isMislisted?: true;
}

interface PackageReceipt {
  readonly files: readonly (FileReceipt & { readonly filename: string })[];
  readonly refused: readonly { readonly filename: string; readonly error: Error }[];
  readonly signature?: { readonly isValid: boolean; readonly reason?: string } | undefined;
}

export interface UploadWarnings {
  /** False if a part of the file was rejected or cannot be read. */
  readonly isComplete: boolean;
  /** For people. */
  readonly warnings: readonly string[];
}

/** A format: responses have only the texts of warnings, and the command line also reads those of released nodes. */
const MISLISTED =
  "the package lists a wrong SHA-256, as Scoop and js-wacz do; the size and CRC-32 match, so the file was stored";
const MAX_WARNINGS = 20;
/** They quote names from the package. */
const MAX_WARNING_CHARS = 600;

/** False for a warning about the package's list alone. */
export const isAboutDamage = (warning: string): boolean => !warning.endsWith(MISLISTED);

export function warningsOf(receipt: FileReceipt | PackageReceipt): UploadWarnings {
  const isPackage = "files" in receipt;
  const all = isPackage ? packageWarnings(receipt) : fileWarnings(receipt);
  const warnings = all.slice(0, MAX_WARNINGS).map((text) => text.slice(0, MAX_WARNING_CHARS).replace(/\p{Cc}/gu, " "));
  if (all.length > MAX_WARNINGS) warnings.push(`and ${all.length - MAX_WARNINGS} more`);
  const isReadable = (isPackage ? receipt.files : [receipt]).every(
    ({ damaged, digests }) => damaged.length === 0 && digests?.segments === undefined,
  );
  return { isComplete: isReadable && (!isPackage || receipt.refused.length === 0), warnings };
}

function packageWarnings({ files, refused, signature }: PackageReceipt): readonly string[] {
  return [
    ...(signature?.isValid === false ? [`the signature is not valid: ${signature.reason}`] : []),
    ...refused.map(({ filename, error }) => `${filename} was not stored: ${error.message}`),
    ...files.flatMap((file) => fileWarnings(file).map((warning) => `${file.filename}: ${warning}`)),
  ];
}

function fileWarnings({ damaged, digests, isMislisted }: FileReceipt): readonly string[] {
  const [first] = damaged;
  const bytes = damaged.reduce((sum, { length }) => sum + length, 0);
  const { mismatched = 0, segments = 0 } = digests ?? {};
  return [
    ...(first === undefined ? [] : [`${bytes} bytes cannot be read, first at ${first.offset}: ${first.reason}`]),
    ...(mismatched === 0 ? [] : [`digests that do not match their records: ${mismatched}`]),
    ...(segments === 0
      ? []
      : [`segments of records, whose captures are truncated because segments are not joined: ${segments}`]),
    ...(isMislisted ? [MISLISTED] : []),
  ];
}
