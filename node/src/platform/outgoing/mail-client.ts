/** Sends e-mail through a configured SMTP server. */
import { createTransport } from "nodemailer";

export interface Mail {
  readonly from: string;
  readonly to: readonly string[];
  readonly subject: string;
  /** Plain. */
  readonly text: string;
  /** Name in the greeting. Absent: that of the machine if it has a dot, or else `[127.0.0.1]`. */
  readonly heloName: string | undefined;
}

/** Timeout for an unresponsive server. */
const SILENCE_MS = 30_000;

/**
 * @param server - `smtps://USER:PASSWORD@HOST`, or `smtp://` for a server that begins without TLS
 * @throws {Error} the server cannot be reached, or rejects the message
 */
export async function sendMail(server: string, { from, to, subject, text, heloName }: Mail): Promise<void> {
  const { protocol, hostname, port, username, password } = new URL(server);
  const isTls = protocol === "smtps:";
  const user = decodeURIComponent(username);
  const transport = createTransport({
    host: hostname.replace(/^\[|\]$/g, ""),
    port: port === "" ? (isTls ? 465 : 587) : Number(port),
    secure: isTls,
    ...(heloName === undefined ? {} : { name: heloName }),
    // A password never goes out in the clear.
    requireTLS: !isTls && user !== "",
    ...(user === "" ? {} : { auth: { user, pass: decodeURIComponent(password) } }),
    connectionTimeout: SILENCE_MS,
    greetingTimeout: SILENCE_MS,
    socketTimeout: SILENCE_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  try {
    await transport.sendMail({ from, to: [...to], subject, text });
  } finally {
    transport.close();
  }
}
