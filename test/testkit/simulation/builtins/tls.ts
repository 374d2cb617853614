/**
 * TLS without encryption: one round trip exchanges the certificates and a secret for the exporter. Clients accept any
 * certificate, and servers check only who has signed that of a client.
 */
import { X509Certificate } from "node:crypto";
import type { Duplex } from "node:stream";
import tls, { type SecureContextOptions } from "node:tls";
import { perSimulation, simulation } from "../core/simulation.ts";
import { replaceTlsHandshake, type TlsServerSettings } from "./internals.ts";
import { connect as connectTcp, parseArguments } from "./network.ts";
import { replace, systemError } from "./replace.ts";
import { type Done, Socket } from "./socket.ts";

/** A line of JSON, after the byte with which real handshakes begin. */
interface Hello {
  readonly secret: string;
  /** PEM. */
  readonly certificate: string | undefined;
}

interface ClientOptions extends SecureContextOptions {
  readonly socket?: Duplex;
  readonly secureContext?: SecureContextOptions;
  readonly timeout?: number;
  readonly onread?: { readonly buffer: () => Buffer; readonly callback: (count: number, buffer: Buffer) => boolean };
}

const HANDSHAKE = "\x16";
const certificates = perSimulation(() => new Map<string, X509Certificate>());

function parsed(pem: string | undefined): X509Certificate | undefined {
  if (pem !== undefined && !certificates().has(pem)) certificates().set(pem, new X509Certificate(pem));
  return certificates().get(pem ?? "");
}

class TlsSocket extends Socket {
  readonly encrypted = true;
  readonly alpnProtocol = "http/1.1";
  authorized = false;
  readonly #carrier: Duplex & Partial<Omit<Socket, keyof Duplex>>;
  readonly #onHello: (hello: Hello) => Hello;
  #received = Buffer.alloc(0);
  #peer: Hello | undefined;

  /** @param onHello - returns what this end accepts of the other's greeting */
  constructor(carrier: Duplex, onHello: (hello: Hello) => Hello) {
    super({ allowHalfOpen: carrier.allowHalfOpen });
    this.#carrier = carrier;
    this.#onHello = onHello;
    this.#copyAddresses();
    const onEnd = (): void => {
      if (this.#peer === undefined) this.destroy(systemError("read", "ECONNRESET"));
      else this.receive(null);
    };
    carrier.on("data", (bytes: Buffer) => this.#onData(bytes));
    carrier.on("end", onEnd);
    carrier.on("error", (error) => this.destroy(error));
    carrier.on("connect", () => this.#copyAddresses().emit("connect"));
    carrier.on("close", () => {
      if (this.hasReceivedEnd && !this.readableEnded) this.once("end", () => this.destroy());
      else this.destroy();
    });
    carrier.resume();
  }

  greet(hello: Hello): void {
    this.#carrier.write(`${HANDSHAKE}${JSON.stringify(hello)}\n`);
  }

  getPeerX509Certificate(): X509Certificate | undefined {
    return parsed(this.#peer?.certificate);
  }

  getPeerCertificate(): object {
    return this.getPeerX509Certificate()?.toLegacyObject() ?? {};
  }

  exportKeyingMaterial(length: number): Buffer {
    return Buffer.alloc(length, this.#peer?.secret);
  }

  isSessionReused(): boolean {
    return false;
  }

  ref(): this {
    this.#carrier.ref?.();
    return this;
  }

  unref(): this {
    this.#carrier.unref?.();
    return this;
  }

  protected send(bytes: Buffer, done: Done): void {
    if (this.#peer === undefined) this.once("secure", () => this.send(bytes, done));
    else if (this.#carrier.writable) this.#carrier.write(bytes, () => done());
    else done();
  }

  protected disconnect(): void {
    this.#carrier.destroy();
  }

  override _read(): void {
    this.#carrier.resume();
  }

  override _final(done: Done): void {
    this.#carrier.end(() => done());
  }

  #copyAddresses(): this {
    const { localAddress, localPort, remoteAddress, remotePort, connecting = false } = this.#carrier;
    return Object.assign(this, { localAddress, localPort, remoteAddress, remotePort, connecting });
  }

  #onData(bytes: Buffer): void {
    const rest = this.#peer === undefined ? this.#readHello(bytes) : bytes;
    if (rest.length > 0 && !this.receive(rest)) this.#carrier.pause();
  }

  /** @returns what follows it */
  #readHello(bytes: Buffer): Buffer {
    this.#received = Buffer.concat([this.#received, bytes]);
    if (this.#received.indexOf(HANDSHAKE) !== 0) this.destroy(systemError("tls", "ERR_SSL_WRONG_VERSION_NUMBER"));
    const end = this.#received.indexOf("\n");
    if (end < 0 || this.destroyed) return Buffer.alloc(0);
    this.#peer = this.#onHello(JSON.parse(this.#received.toString("utf8", 1, end)) as Hello);
    this.emit("secure");
    return this.#received.subarray(end + 1);
  }
}

function connect(...args: unknown[]): TlsSocket {
  const { callback, ...options } = parseArguments(args);
  const { socket: given, secureContext, cert = secureContext?.cert, onread, timeout = 0 } = options as ClientOptions;
  const socket = new TlsSocket(given ?? connectTcp({ ...options, timeout: 0 }), (hello) => hello);
  socket.once("secure", () => Object.assign(socket, { authorized: true }).emit("secureConnect"));
  socket.greet({ secret: simulation().randomBytes(16).toString("hex"), certificate: cert?.toString() });
  if (onread !== undefined && given === undefined) readInto(onread, socket);
  return socket.setTimeout(timeout).once("secureConnect", callback);
}

function readInto(reader: NonNullable<ClientOptions["onread"]>, socket: TlsSocket): void {
  let buffer = reader.buffer();
  socket.on("data", (bytes: Buffer) => {
    for (let at = 0; at < bytes.length; buffer = reader.buffer()) {
      const count = bytes.copy(buffer, 0, at);
      at += count;
      if (!reader.callback(count, buffer)) socket.pause();
    }
  });
}

function isSignedBy(authorities: TlsServerSettings["ca"], certificate: X509Certificate | undefined): boolean {
  const pems = String(authorities).match(/-----BEGIN[^-]+-----[^-]+-----END[^-]+-----/g) ?? [];
  return pems.some((pem) => certificate?.verify(parsed(pem)!.publicKey));
}

function accept(server: tls.Server, settings: TlsServerSettings, carrier: Duplex): void {
  const { cert, ca, requestCert, rejectUnauthorized } = settings;
  const socket: TlsSocket = new TlsSocket(carrier, ({ secret, certificate }) => {
    socket.greet({ secret, certificate: String(cert) });
    return { secret, certificate: requestCert ? certificate : undefined };
  });
  const onError = (error: Error): void => void server.emit("tlsClientError", error, socket);
  socket.on("error", onError).once("secure", () => {
    socket.off("error", onError).on("error", () => {});
    socket.authorized = isSignedBy(ca, socket.getPeerX509Certificate());
    if (requestCert && rejectUnauthorized && !socket.authorized) socket.destroy();
    else server.emit("secureConnection", socket);
  });
}

export function simulateTls(): void {
  replace(tls, { connect, createSecureContext: (options: SecureContextOptions) => ({ ...options }) });
  Object.defineProperty(tls.TLSSocket, Symbol.hasInstance, {
    value: (one: object) =>
      one instanceof TlsSocket || Object.prototype.isPrototypeOf.call(tls.TLSSocket.prototype, one),
  });
  replaceTlsHandshake(accept);
}
