import { addAbortListener, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { NO_SUCH_WORKER } from '../reload/master-socket.js';

/** Such as `master> ` or `master[ReloadFailed](x)> `. */
const PROMPT = /(?<=^|\n|\+ )master[^\s>]*> $/;
/** Longer than any prompt. */
const TAIL_LENGTH = 64;
/** The master prompts for each line of a payload. */
const PAYLOAD_PROMPTS = /^(?:\+ )+/;
/** `show servers state` prints a line for each server. */
const ANSWER_LIMIT_BYTES = 64 * 1024 * 1024;

/**
 * Sends commands to a master in its interactive mode, one at a time. Commands that directly follow each other share a
 * connection. An idle one is closed, because the master allows only ten, and a reload would break it unnoticed.
 */
export class MasterSession {
  #socket: Socket | undefined;
  #closing: NodeJS.Immediate | undefined;

  constructor(readonly path: string) {}

  /** The answer is empty if the master closes without one. Rejects if the connection fails or the signal aborts. */
  async ask(command: string, signal: AbortSignal): Promise<string> {
    signal.throwIfAborted();
    clearImmediate(this.#closing);
    using _ = addAbortListener(signal, () => this.#socket?.destroy(new Error('given up')));
    try {
      const socket = this.#socket?.destroyed === false ? this.#socket : await this.#open();
      const answer = await exchange(socket, command);
      signal.throwIfAborted();
      return answer;
    } finally {
      this.#closing = setImmediate(() => this.#socket?.destroy());
    }
  }

  async #open(): Promise<Socket> {
    const socket = connect({ path: this.path });
    this.#socket = socket;
    // After the connection is made, a failure shows as a missing answer.
    socket.on('error', () => undefined);
    await once(socket, 'connect');
    await exchange(socket, 'prompt');
    return socket;
  }
}

/** Sends a command, and reads until the next prompt or the end of the connection. */
function exchange(socket: Socket, command: string): Promise<string> {
  if (socket.destroyed) return Promise.resolve('');
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let size = 0;
    let tail = '';
    const finish = (): void => {
      socket.off('data', onData).off('close', finish);
      const text = Buffer.concat(chunks).toString();
      resolve(text.replace(PROMPT, '').replace(PAYLOAD_PROMPTS, ''));
    };
    const onData = (chunk: Buffer): void => {
      chunks.push(chunk);
      size += chunk.length;
      tail = (tail + chunk.toString('latin1', Math.max(0, chunk.length - TAIL_LENGTH))).slice(-TAIL_LENGTH);
      if (size > ANSWER_LIMIT_BYTES || NO_SUCH_WORKER.test(chunk.toString('latin1', 0, TAIL_LENGTH))) socket.destroy();
      else if (PROMPT.test(tail)) finish();
    };
    socket.on('data', onData).on('close', finish);
    socket.write(`${command}\n`);
  });
}
