/** The warnings of the commands that withdraw a file whose captures others still show. Pure. */

interface Result {
  readonly otherFiles?: readonly { readonly collection: string; readonly hash: string }[] | undefined;
  readonly areOtherFilesCut?: boolean | undefined;
}

const CUT =
  "archive-node: not all files were compared, so others may show its captures: withdraw those pages to be sure";

export function otherFileWarnings({ otherFiles = [], areOtherFilesCut }: Result): readonly string[] {
  const named = otherFiles.map(
    ({ hash, collection }) =>
      `archive-node: another file still shows some of its captures: withdraw those pages, or that whole file with archive-node withdraw ${hash} --collection ${collection} --trash`,
  );
  return areOtherFilesCut ? [...named, CUT] : named;
}
