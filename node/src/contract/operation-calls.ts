/** How the command line and the client reach the operations of an archive. */

/** `POST /NAME` with the input as JSON: 200 with `{result}`, or a problem document. */
export const OPERATIONS_PATH = "/api/v1/operations";

/**
 * The name of an operation with this suffix is that of its preview. A node that knows no previews refuses the name,
 * whereas it might ignore an input field and make the change.
 */
export const PREVIEW_SUFFIX = ".preview";

/**
 * On the control socket, a name with this suffix makes unknown input fields an error. Commands of 0.1 send the plain name,
 * and nodes of 0.1 refuse this one.
 */
export const STRICT_SUFFIX = ".strict";
