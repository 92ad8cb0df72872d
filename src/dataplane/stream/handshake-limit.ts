import type { Socket } from 'node:net';

/** A follower needs one at a time. Several can share the address of a node or a sidecar. */
const MAX_UNAUTHENTICATED = 16;
const MAX_PENDING = 1_024;
/** A connection that does not authenticate counts against its address for this long, and is then closed. */
const HANDSHAKE_MS = 10_000;

/**
 * Bounds the sockets and handshakes that Pods without credentials can cause. An address uses up only its own share, and
 * authenticated connections neither count nor are closed.
 */
export class HandshakeLimit {
  readonly #counts = new Map<string, number>();
  /** By the peer's address and port, oldest first. */
  readonly #pending = new Map<string, { readonly socket: Socket; readonly release: () => void }>();

  /** Whether the handshake may start. */
  admit(socket: Socket): boolean {
    const { remoteAddress: address = '' } = socket;
    if ((this.#counts.get(address) ?? 0) >= MAX_UNAUTHENTICATED) return false;
    // Refusing the newest would let many addresses together keep the followers out.
    const [oldest] = this.#pending.keys();
    if (oldest !== undefined && this.#pending.size >= MAX_PENDING) this.#drop(oldest);

    const peer = peerOf(socket);
    const release = (): void => {
      clearTimeout(timer);
      this.#count(address, -1);
      if (this.#pending.get(peer)?.socket === socket) this.#pending.delete(peer);
    };
    const timer = setTimeout(() => {
      release();
      socket.destroy();
    }, HANDSHAKE_MS).unref();
    this.#count(address, 1);
    this.#pending.set(peer, { socket, release });
    return true;
  }

  authenticated(socket: Socket): void {
    this.#pending.get(peerOf(socket))?.release();
  }

  #drop(peer: string): void {
    this.#pending.get(peer)?.socket.destroy();
    this.#pending.delete(peer);
  }

  #count(address: string, change: number): void {
    const count = (this.#counts.get(address) ?? 0) + change;
    if (count > 0) this.#counts.set(address, count);
    else this.#counts.delete(address);
  }
}

function peerOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
