/** How the command line and the client reach the operations of an archive. */

/** `POST /NAME` with the input as JSON: 200 with `{result}`, or a problem document. */
export const OPERATIONS_PATH = "/api/v1/operations";

/**
 * The name of an operation with this suffix is that of its preview. A node that knows no previews refuses the name,
 * whereas it might ignore an input field and make the change.
 */
export const PREVIEW_SUFFIX = ".preview";

/** On the control socket, the last release refuses unknown input fields only after a name with this suffix. This version always does. */
export const STRICT_SUFFIX = ".strict";
