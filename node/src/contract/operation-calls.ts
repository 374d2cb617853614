/** How the command line and the client reach the operations of an archive. */

/** `POST /NAME` with the input as JSON: 200 with `{result}`, or a problem document. */
export const OPERATIONS_PATH = "/api/v1/operations";
